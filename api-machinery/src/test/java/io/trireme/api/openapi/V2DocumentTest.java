package io.trireme.api.openapi;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupVersion;
import io.trireme.api.codec.Json;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.SchemaCatalog;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** A document that is joined from fragments equals the one that is built as a whole. */
final class V2DocumentTest {
    private static final SchemaCatalog CATALOG = SchemaCatalog.builtIn();
    private static final Descriptions DESCRIPTIONS = Descriptions.load();
    private static final List<ResourceDefinition> BUILT_IN =
            BuiltInKinds.definitions().stream()
                    .filter(one -> one.plural().equals("deployments"))
                    .toList();
    private static final List<ResourceDefinition> CUSTOM =
            List.of(custom("widget", "Widget"), custom("gadget", "Gadget"));

    private static ResourceDefinition custom(String singular, String kind) {
        String json =
                """
                {"spec": {"group": "shop.example.com", "scope": "Namespaced", "versions": [
                  {"name": "v1", "served": true, "storage": true,
                   "subresources": {"status": {}, "scale": {"specReplicasPath": ".spec.size"}},
                   "schema": {"openAPIV3Schema": {"type": "object",
                     "externalDocs": {"url": "https://example.com"},
                     "properties": {"spec": {"type": "object", "properties": {
                       "size": {"type": "integer", "default": 1}}}}}}}]},
                 "status": {"acceptedNames": {"plural": "%1$ss", "singular": "%1$s",
                   "kind": "%2$s", "listKind": "%2$sList"}}}
                """
                        .formatted(singular, kind);
        return CustomDefinition.read(json.getBytes(UTF_8)).versions().getFirst().definition();
    }

    private static byte[] whole(List<ResourceDefinition> definitions) {
        return new OpenApiDocuments(definitions, CATALOG, "1.36").v2();
    }

    private static List<V2Fragment> fragments() {
        var version =
                V2Fragment.of(new GroupVersion("shop.example.com", "v1"), CATALOG, DESCRIPTIONS);
        return Stream.concat(
                        Stream.of(version),
                        CUSTOM.stream().map(one -> V2Fragment.of(one, CATALOG, DESCRIPTIONS)))
                .toList();
    }

    private static byte[] json(V2Document document) throws IOException {
        var out = new ByteArrayOutputStream();
        document.writeJson(out);
        return out.toByteArray();
    }

    @Test
    void jsonSaysTheSame() throws IOException {
        var all = Stream.concat(BUILT_IN.stream(), CUSTOM.stream()).toList();
        var joined = V2Document.of(whole(BUILT_IN)).with(fragments());
        assertEquals(Json.parse(whole(all)), Json.parse(json(joined)));
    }

    @Test
    void protobufIsTheEncodingOfTheJson() throws IOException {
        var joined = V2Document.of(whole(BUILT_IN)).with(fragments());
        var out = new ByteArrayOutputStream();
        joined.writeProtobuf(out);
        assertArrayEquals(OpenApiProtobuf.document(Json.parse(json(joined))), out.toByteArray());
    }

    @Test
    void aFragmentThatRepeatsTheBaseIsLeftOut() throws IOException {
        var base = V2Document.of(whole(CUSTOM));
        assertArrayEquals(json(base), json(base.with(fragments())));
    }
}
