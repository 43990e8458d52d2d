package io.trireme.client.informer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.trireme.client.ObjectKey;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;

class IndexerTest {
    /** Values gain and lose objects, and an object may name a value twice. */
    @Test
    void indexEqualsAFilterAfterEveryChange() {
        var random = new Random(1);
        var indexer = new Indexer<ConfigMap>();
        indexer.addIndex("finalizer", ConfigMap::getFinalizers);
        var values = List.of("a", "b", "c");
        for (int step = 0; step < 2_000; step++) {
            var key = new ObjectKey("default", "map-" + random.nextInt(4));
            var map = new ConfigMap();
            map.setMetadata(new ObjectMeta());
            map.getMetadata().setResourceVersion(Integer.toString(step));
            map.getMetadata()
                    .setFinalizers(
                            random.ints(random.nextInt(3), 0, values.size())
                                    .mapToObj(values::get)
                                    .toList());

            var _ = random.nextInt(4) == 0 ? indexer.remove(key) : indexer.put(key, map);

            for (String value : values) {
                assertEquals(
                        indexer.list().stream().filter(one -> one.hasFinalizer(value)).toList(),
                        indexer.byIndex("finalizer", value));
            }
        }
    }
}
