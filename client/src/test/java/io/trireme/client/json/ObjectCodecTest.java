package io.trireme.client.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.codec.Json;
import io.trireme.client.ApiClientException;
import io.trireme.client.WatchedEvent;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class ObjectCodecTest {
    /** Objects with every field filled. */
    private static final Path GOLDEN =
            Path.of("../api-machinery/src/test/resources/io/trireme/api/codec/protobuf/golden");

    private static final Map<String, Class<? extends HasMetadata>> KINDS =
            Map.of(
                    "core.v1.Pod", Pod.class,
                    "core.v1.Node", Node.class,
                    "core.v1.Service", Service.class,
                    "core.v1.Namespace", Namespace.class,
                    "core.v1.Event", Event.class,
                    "apps.v1.Deployment", Deployment.class,
                    "apps.v1.ReplicaSet", ReplicaSet.class,
                    "coordination.k8s.io.v1.Lease", Lease.class,
                    "discovery.k8s.io.v1.EndpointSlice", EndpointSlice.class);

    @Test
    void unknownFieldsSurviveReadChangeAndWrite() {
        String json =
                """
                {"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","future":{"x":[1]}},\
                "spec":{"containers":[{"name":"c","newField":true}]}}\
                """;

        var pod = ObjectCodec.read(json.getBytes(UTF_8), Pod.class);

        assertEquals(
                ObjectCodec.read(json.getBytes(UTF_8), JsonNode.class), ObjectCodec.toTree(pod));
    }

    @Test
    void quantitiesPortsAndMicrosecondsKeepTheirForm() {
        String json =
                """
                {"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"a"},\
                "spec":{"renewTime":"2026-11-24T00:00:00.123456Z"}}\
                """;
        var lease = ObjectCodec.read(json.getBytes(UTF_8), Lease.class);
        assertEquals(json, new String(ObjectCodec.write(lease), UTF_8));

        String whole = json.replace("00.123456Z", "00.000000Z");
        var atWholeSecond = ObjectCodec.read(whole.getBytes(UTF_8), Lease.class);
        assertEquals(whole, new String(ObjectCodec.write(atWholeSecond), UTF_8));
    }

    @Test
    void objectsWithEveryFieldFilledRoundTrip() throws IOException {
        var differing = new ArrayList<String>();
        for (var kind : KINDS.entrySet()) {
            byte[] json = Files.readAllBytes(GOLDEN.resolve(kind.getKey() + ".json"));
            var object = ObjectCodec.read(json, kind.getValue());
            byte[] again = ObjectCodec.write(object);
            if (!withoutManagedFields(json).equals(tree(again))) {
                differing.add(kind.getKey() + ": " + new String(again, UTF_8));
            }
        }
        assertEquals(List.of(), differing);
    }

    private static JsonNode withoutManagedFields(byte[] json) {
        JsonNode tree = tree(json);
        // Templates in it have metadata of their own.
        tree.findParents("managedFields")
                .forEach(metadata -> ((ObjectNode) metadata).remove("managedFields"));
        return tree;
    }

    private static JsonNode tree(byte[] json) {
        return ObjectCodec.read(json, JsonNode.class);
    }

    @Test
    void listIsReadItemByItem() {
        String json =
                """
                {"kind":"PodList","metadata":{"resourceVersion":"7","continue":"t"},\
                "items":[{"metadata":{"name":"a"}},{"metadata":{"name":"b"}}]}\
                """;

        var list = ListReader.read(json.getBytes(UTF_8), Pod.class);

        assertEquals("7", list.resourceVersion());
        assertEquals("t", list.continueToken());
        assertEquals(
                List.of("a", "b"),
                list.items().stream().map(pod -> pod.getMetadata().getName()).toList());
        assertEquals("Pod", list.items().getFirst().getKind());
    }

    @Test
    void watchLinesAreEventsOrErrors() {
        var event =
                WatchEventReader.read(
                        "{\"type\":\"DELETED\",\"object\":{\"metadata\":{\"name\":\"a\"}}}"
                                .getBytes(UTF_8),
                        Pod.class);
        assertEquals(WatchedEvent.Kind.DELETED, event.kind());

        byte[] line =
                """
                {"type":"BOOKMARK","object":{"kind":"Pod","apiVersion":"v1","metadata":\
                {"resourceVersion":"7","annotations":{"k8s.io/initial-events-end":"true"}},\
                "spec":{"containers":null}}}\
                """
                        .getBytes(UTF_8);
        var bookmark = WatchEventReader.read(line, Pod.class);
        assertEquals(WatchedEvent.Kind.BOOKMARK, bookmark.kind());
        assertEquals("7", bookmark.object().getMetadata().getResourceVersion());
        assertEquals(
                Map.of("k8s.io/initial-events-end", "true"),
                bookmark.object().getMetadata().getAnnotations());

        byte[] error =
                "{\"type\":\"ERROR\",\"object\":{\"kind\":\"Status\",\"code\":410}}"
                        .getBytes(UTF_8);
        var refused =
                assertThrows(
                        ApiClientException.class, () -> WatchEventReader.read(error, Pod.class));
        assertTrue(refused.isExpired());
        assertThrows(
                MalformedObjectException.class,
                () -> WatchEventReader.read("{\"type\":".getBytes(UTF_8), Pod.class));
    }

    @Test
    void statusOfAProxyIsReadAsText() {
        var status =
                StatusReader.read(502, Map.of("retry-after", "3"), "bad gateway".getBytes(UTF_8));

        assertEquals(502, status.code());
        assertEquals(3, status.details().orElseThrow().retryAfterSeconds());
        assertTrue(status.message().contains("bad gateway"));
    }

    /** They belong to whoever defined the resource. */
    @Test
    void fieldsOfThatNameElsewhereAreRead() {
        String json =
                """
                {"kind":"Plot","apiVersion":"farm.test/v1","metadata":{"name":"a","managedFields":[{"manager":"m"}]},
                "managedFields":["north"]}\
                """;

        var plot = ObjectCodec.read(json.getBytes(UTF_8), GenericKubernetesResource.class);

        assertEquals(Map.of("managedFields", List.of("north")), plot.getAdditionalProperties());
        assertEquals(List.of(), plot.getMetadata().getManagedFields());
    }

    @Test
    void deepestObjectThatAServerAcceptsIsReadInAListAndAWatch() {
        int levels = Json.DEPTH_MAX - 1;
        String object =
                "{\"metadata\":{\"name\":\"a\"},\"data\":"
                        + "{\"a\":".repeat(levels)
                        + "1"
                        + "}".repeat(levels + 1);
        JsonNode data = Json.parse(object.getBytes(UTF_8)).get("data");
        byte[] list = ("{\"items\":[" + object + "]}").getBytes(UTF_8);
        byte[] event = ("{\"type\":\"ADDED\",\"object\":" + object + "}").getBytes(UTF_8);

        var listed = ListReader.read(list, ControllerRevision.class).items().getFirst();
        var watched = WatchEventReader.read(event, ControllerRevision.class).object();

        assertEquals(data, ObjectCodec.toTree(listed).get("data"));
        assertEquals(listed, watched);
        assertEquals(data, Json.parseWrapped(list).at("/items/0/data"));
    }

    @Test
    void longNameThatAnEarlierReleaseStoredIsRead() {
        String name = "A".repeat(200_000);
        byte[] list = ("{\"items\":[{\"data\":{\"" + name + "\":1}}]}").getBytes(UTF_8);

        var listed = ListReader.read(list, ControllerRevision.class).items().getFirst();

        assertTrue(ObjectCodec.toTree(listed).get("data").has(name));
    }
}
