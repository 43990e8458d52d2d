package io.trireme.apiserver.registry.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

final class ObjectTreeTest {
    private static final int KEYS = 300;

    /** Against a map that is copied each time: no tree of before may change. */
    @Test
    void isASortedMapWhoseFormerStatesStay() {
        var random = new Random(1);
        var tree = ObjectTree.by(ObjectTreeTest::group);
        var model = new TreeMap<String, CachedObject>();
        var trees = new ArrayList<ObjectTree>();
        var states = new ArrayList<List<CachedObject>>();
        for (int i = 0; i < 3000; i++) {
            // First it grows, then it shrinks.
            boolean adds = random.nextInt(3000) > i;
            var object = object(random.nextInt(KEYS), i);
            String key = group(object) + ' ' + object.path();
            if (adds) {
                tree = tree.with(object);
                model.put(key, object);
            } else {
                tree = tree.without(object);
                model.remove(key);
            }
            if (i % 100 == 0) {
                trees.add(tree);
                states.add(List.copyOf(model.values()));
            }
        }
        for (int i = 0; i < trees.size(); i++) {
            check(states.get(i), trees.get(i), random);
        }
    }

    private static void check(List<CachedObject> expected, ObjectTree tree, Random random) {
        var all = tree.all();
        assertEquals(expected, new ArrayList<>(all));
        assertEquals(expected, all.stream().toList());
        for (int i = 0; i < expected.size(); i++) {
            assertEquals(expected.get(i), all.get(i));
        }
        int from = random.nextInt(expected.size() + 1);
        int to = from + random.nextInt(expected.size() - from + 1);
        assertEquals(expected.subList(from, to), new ArrayList<>(all.subList(from, to)));
        for (String group : List.of("", "g0", "g1", "g2", "g3")) {
            var ofGroup = expected.stream().filter(one -> group(one).equals(group)).toList();
            assertEquals(ofGroup, tree.of(group, ""));
            assertEquals(
                    ofGroup.stream().filter(one -> one.namespace().equals("ns")).toList(),
                    tree.of(group, "ns"));
        }
    }

    /** The order in which objects are most often added must not make a list of the tree. */
    @Test
    void growsInOrderWithoutGettingDeep() {
        var steps = new int[1];
        var tree =
                ObjectTree.by(_ -> {
                    steps[0]++;
                    return "";
                });
        for (int i = 0; i < 100_000; i++) {
            tree = tree.with(object(1_000_000 + i, i));
        }
        assertEquals(100_000, tree.size());
        for (var object : tree.all()) {
            steps[0] = 0;
            assertSame(object, tree.find("", object.path()).orElseThrow());
            // The logarithm to the base 4/3 is the worst that the balance allows.
            assertTrue(steps[0] <= 41, object.path() + " after " + steps[0] + " steps");
        }
    }

    private static String group(CachedObject object) {
        return object.labels().getOrDefault("group", "");
    }

    private static CachedObject object(int number, int revision) {
        String namespace = List.of("ns", "ns-a", "ns0").get(number % 3);
        String name = "o" + number;
        return new CachedObject(
                namespace + '/' + name,
                StoredJson.of("{\"metadata\":{}}".getBytes(UTF_8)),
                new Revision(revision + 1L),
                namespace,
                name,
                number % 5 == 0 ? Map.of() : Map.of("group", "g" + number % 4),
                Map.of(),
                0);
    }
}
