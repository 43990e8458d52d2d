package io.trireme.apiserver.registry.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;

import java.util.Map;

final class FieldIndexTest {
    private final FieldIndex index =
            new FieldIndex(
                    BuiltInKinds.definitions().stream()
                            .filter(definition -> definition.plural().equals("pods"))
                            .findFirst()
                            .orElseThrow());

    private static KeyValue pod(String name, String app) {
        String json =
                """
                {"metadata":{"name":"%s","namespace":"n","labels":{"app":"%s"}},"spec":{"nodeName":"x"}}\
                """
                        .formatted(name, app);
        return new KeyValue(Bytes.EMPTY, Bytes.utf8(json), Revision.INITIAL, Revision.INITIAL, 1);
    }

    @Test
    void podsOfOneTemplateShareTheirLabelsAndFields() {
        var one = index.index("n/a", pod("a", "web"));
        var other = index.index("n/b", pod("b", "web"));

        assertSame(one.labels(), other.labels());
        assertSame(one.fields(), other.fields());
        assertEquals("b", other.field("metadata.name"));
        assertEquals("n", other.field("metadata.namespace"));
        assertEquals("x", other.field("spec.nodeName"));
    }

    @Test
    void labelsWithEqualHashesStayApart() {
        assertEquals(Map.of("app", "Aa"), index.index("n/a", pod("a", "Aa")).labels());
        assertEquals(Map.of("app", "BB"), index.index("n/b", pod("b", "BB")).labels());
    }

    @Test
    void bodyIsTheStoresOwnArray() {
        var entry = pod("a", "web");

        assertSame(
                entry.value().array(),
                index.index("n/a", entry).body().held().orElseThrow().bytes());
    }
}
