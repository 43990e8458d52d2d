package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.store.Revision;
import io.trireme.store.StoreStatus;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.List;

/** Watches through the handler. */
final class WatchTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String CONTINUE = "/metadata/continue";

    @Test
    void watchResumesOverARestartOfTheServer() throws Exception {
        try (var store = new InMemoryStore()) {
            String from;
            try (var before = TestRegistry.over(store)) {
                from = create(before, "a").text("/metadata/resourceVersion");
                create(before, "b");
                before.api.close();
                try (var after = TestRegistry.over(store);
                        var watch = after.watch(MAPS + "?watch=1&resourceVersion=" + from)) {
                    assertEquals("b", name(watch.await(1).getFirst()));
                }
            }
        }
    }

    @Test
    void watchOfARecentlyDefinedResourceResumesOverARestart() throws Exception {
        String things = "/apis/example.org/v1/things";
        String thing =
                "{\"apiVersion\":\"example.org/v1\",\"kind\":\"Thing\",\"metadata\":{\"name\":\"%s\"}}";
        try (var before = TestRegistry.open()) {
            before.call(
                    "POST",
                    "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                    """
                    {"metadata":{"name":"things.example.org"},"spec":{"group":"example.org",
                    "scope":"Cluster","names":{"plural":"things","kind":"Thing"},
                    "versions":[{"name":"v1","served":true,"storage":true,
                    "schema":{"openAPIV3Schema":{"type":"object"}}}]}}\
                    """);
            before.catchUp();
            String from =
                    before.call("POST", things, thing.formatted("a"))
                            .text("/metadata/resourceVersion");
            before.call("POST", things, thing.formatted("b"));

            try (var after = before.restarted();
                    var watch = after.watch(things + "?watch=1&resourceVersion=" + from)) {
                assertEquals("b", name(watch.await(1).getFirst()));
            }
        }
    }

    /** Until it has replayed its log, a member that was killed reports an old compact revision. */
    @Test
    void watchResumesOverACrashThatFollowedACompaction() throws Exception {
        var store = new InMemoryStore();
        try (var before = TestRegistry.over(store)) {
            StoreStatus old = store.status();
            String from = create(before, "a").text("/metadata/resourceVersion");
            store.compact(store.currentRevision());
            create(before, "b");
            before.api.close();
            var replaying =
                    new ForwardingStore(store) {
                        private volatile boolean replayed;

                        @Override
                        public StoreStatus status() {
                            return replayed ? super.status() : old;
                        }

                        @Override
                        public Revision currentRevision() {
                            replayed = true;
                            return super.currentRevision();
                        }
                    };

            try (var after = TestRegistry.over(replaying);
                    var watch = after.watch(MAPS + "?watch=1&resourceVersion=" + from)) {
                assertEquals("b", name(watch.await(1).getFirst()));
            }
        }
    }

    @Test
    void watchFromACompactedRevisionIsExpired() throws Exception {
        try (var store = new InMemoryStore()) {
            try (var before = TestRegistry.over(store)) {
                create(before, "a");
                create(before, "b");
                store.compact(store.currentRevision());
                before.api.close();
                try (var after = TestRegistry.over(store);
                        var watch = after.watch(MAPS + "?watch=1&resourceVersion=1")) {
                    var event = watch.await(1).getFirst();
                    assertEquals("ERROR", event.at("/type").asString());
                    assertEquals(410, event.at("/object/code").asInt());
                    assertEquals("Expired", event.at("/object/reason").asString());
                }
            }
        }
    }

    @Test
    void bookmarkTellsOfProgressElsewhere() throws Exception {
        try (var registry = TestRegistry.open()) {
            String from = create(registry, "a").text("/metadata/resourceVersion");
            try (var watch =
                    registry.watch(
                            MAPS
                                    + "?watch=1&allowWatchBookmarks=true&timeoutSeconds=3"
                                    + "&resourceVersion="
                                    + from)) {
                var secret =
                        registry.call(
                                "POST",
                                "/api/v1/namespaces/default/secrets",
                                "{\"metadata\":{\"name\":\"s\"}}");
                var bookmark = watch.await(1).getFirst();
                assertEquals("BOOKMARK", bookmark.at("/type").asString());
                assertTrue(
                        Long.parseLong(bookmark.at("/object/metadata/resourceVersion").asString())
                                >= Long.parseLong(secret.text("/metadata/resourceVersion")));
                watch.join(Duration.ofMinutes(1));
                assertTrue(watch.ended());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"9223372036854775808", "18446744073709551615"})
    void versionThatNoStoreReachesIsTooLarge(String version) throws Exception {
        try (var registry = TestRegistry.open()) {
            var answer = registry.get(MAPS + "?watch=1&resourceVersion=" + version);
            assertEquals(504, answer.status(), answer.body());
            assertTrue(
                    answer.text("/message")
                            .startsWith("Timeout: Too large resource version: " + version),
                    answer.body());
        }
    }

    /** As a kubelet does: a pod comes to it when it is bound, and not before. */
    @Test
    void podsOfANodeAreListedAndWatched() throws Exception {
        try (var registry = TestRegistry.open()) {
            String pods = "/api/v1/namespaces/default/pods";
            String ofNode = "/api/v1/pods?fieldSelector=spec.nodeName%3Dn1";
            registry.call(
                    "POST",
                    "/api/v1/namespaces/default/serviceaccounts",
                    "{\"metadata\":{\"name\":\"default\"}}");
            registry.call("POST", pods, pod("elsewhere", "n2"));
            try (var watch = registry.watch(ofNode + "&watch=1")) {
                registry.call("POST", pods, pod("there", "n1"));
                registry.call("POST", pods, pod("bound", ""));
                registry.call(
                        "POST",
                        pods + "/bound/binding",
                        "{\"metadata\":{\"name\":\"bound\"},\"target\":{\"name\":\"n1\"}}");
                assertEquals(
                        List.of("ADDED there", "ADDED bound"),
                        watch.await(2).stream()
                                .map(event -> event.at("/type").asString() + " " + name(event))
                                .toList());
            }
            var list = registry.get(ofNode).json();
            assertEquals(
                    List.of("bound", "there"),
                    list.path("items").values().stream()
                            .map(pod -> pod.at("/metadata/name").asString())
                            .toList());
        }
    }

    private static String pod(String name, String node) {
        return "{\"metadata\":{\"name\":\""
                + name
                + "\"},\"spec\":{\"nodeName\":\""
                + node
                + "\",\"containers\":[{\"name\":\"c\",\"image\":\"i\"}]}}";
    }

    @Test
    void clientThatLeavesEndsTheWatch() throws Exception {
        try (var registry = TestRegistry.open()) {
            var watch = registry.watch(MAPS + "?watch=1");
            watch.close();
            Awaitility.await().until(watch::ended);
            assertEquals(0, registry.metrics.counter("apiserver_registered_watchers").getCount());
        }
    }

    @Test
    void listWaitsUntilTheCacheHoldsWhatWasWritten() throws Exception {
        try (var registry = TestRegistry.open()) {
            for (int i = 0; i < 200; i++) {
                create(registry, "n" + i);
                assertEquals(i + 1, registry.get(MAPS).json().path("items").size());
            }
        }
    }

    @Test
    void pagesShowOneRevisionWhateverIsWrittenBetween() throws Exception {
        try (var registry = TestRegistry.open()) {
            for (String name : new String[] {"a", "b", "c", "d"}) {
                create(registry, name);
            }
            var first = registry.get(MAPS + "?limit=2");
            create(registry, "bb");
            registry.call("DELETE", MAPS + "/d", "");
            var second = registry.get(MAPS + "?limit=2&continue=" + first.text(CONTINUE));
            assertEquals("c", second.text("/items/0/metadata/name"));
            assertEquals("d", second.text("/items/1/metadata/name"));
            assertEquals("", second.text(CONTINUE));
            assertEquals(
                    first.text("/metadata/resourceVersion"),
                    second.text("/metadata/resourceVersion"));
        }
    }

    @Test
    void continueTokenOfACompactedRevisionOffersToGoOn() throws Exception {
        try (var registry = TestRegistry.open()) {
            for (String name : new String[] {"a", "b", "c"}) {
                create(registry, name);
            }
            String next =
                    MAPS + "?limit=1&continue=" + registry.get(MAPS + "?limit=1").text(CONTINUE);
            create(registry, "d");
            registry.store().compact(registry.store().currentRevision());
            assertEquals("b", registry.get(next).text("/items/0/metadata/name"));
            registry.pass(Duration.ofSeconds(15));
            var late = registry.get(next);
            assertEquals(410, late.status(), late.body());
            var resumed = registry.get(MAPS + "?limit=1&continue=" + late.text(CONTINUE));
            assertEquals("b", resumed.text("/items/0/metadata/name"));
            assertEquals("2", resumed.text("/metadata/remainingItemCount"));
            // A server that starts now has the past neither in its store nor in its memory.
            try (var later = TestRegistry.over(registry.store())) {
                var expired = later.get(next);
                assertEquals(410, expired.status());
                var rest = later.get(MAPS + "?continue=" + expired.text(CONTINUE));
                assertEquals(3, rest.json().path("items").size());
            }
        }
    }

    private static TestRegistry.Answer create(TestRegistry registry, String name)
            throws InterruptedException {
        var made = registry.call("POST", MAPS, "{\"metadata\":{\"name\":\"" + name + "\"}}");
        assertEquals(201, made.status(), made.body());
        return made;
    }

    private static String name(JsonNode event) {
        return event.at("/object/metadata/name").asString();
    }

    @Test
    void timeoutBeyondAllTimeIsAWatchLikeOthers() throws Exception {
        try (var registry = TestRegistry.open();
                var watch =
                        registry.watch(
                                "/api/v1/namespaces?watch=1&timeoutSeconds=" + Long.MAX_VALUE)) {
            assertEquals(200, watch.status);
            assertEquals("ADDED", watch.await(1).getFirst().path("type").asString());
        }
    }

    /** The store's watch breaks and the caches are read anew: they must not go back meanwhile. */
    @Test
    void cachesThatAreReadAnewNeverShowThePast() throws Exception {
        var store = new QuorumStore(new InMemoryStore());
        try (var registry = TestRegistry.over(store)) {
            String maps = "/api/v1/namespaces/default/configmaps";
            String map =
                    """
                    {"metadata":{"name":"a"}}\
                    """;
            assertEquals(201, registry.call("POST", maps, map).status());
            assertEquals(1, registry.get(maps).json().path("items").size());
            store.breakWatch();
            // The new watch brings nothing: the caches are what was read anew.
            store.awaitStalledWatch();
            assertEquals(1, registry.get(maps + "?resourceVersion=0").json().path("items").size());
        }
    }

    @Test
    void objectIsAddedAndDeletedAsItEntersAndLeavesTheSelector() throws Exception {
        try (var registry = TestRegistry.open()) {
            String from = create(registry, "a").text("/metadata/resourceVersion");
            for (String wood : List.of("ash", "ash", "oak", "fir")) {
                registry.patch(
                        "merge",
                        MAPS + "/a",
                        "{\"metadata\":{\"labels\":{\"wood\":\"%s\"}}}".formatted(wood));
            }

            try (var watch =
                    registry.watch(
                            MAPS
                                    + "?watch=1&labelSelector=wood+in+(ash,oak)&resourceVersion="
                                    + from)) {
                var events = watch.await(3);
                assertEquals(List.of("ADDED", "MODIFIED", "DELETED"), texts(events, "/type"));
                assertEquals(
                        List.of("ash", "oak", "oak"),
                        texts(events, "/object/metadata/labels/wood"));
            }
        }
    }

    @Test
    void onlyTheFirstEventOfATableHasColumns() throws Exception {
        var table = HttpHeaders.of("Accept", "application/json;as=Table;g=meta.k8s.io;v=v1");
        try (var registry = TestRegistry.open()) {
            create(registry, "a");
            create(registry, "b");

            try (var watch = registry.watch(MAPS + "?watch=1", table)) {
                var events = watch.await(2);
                assertEquals(List.of("a", "b"), texts(events, "/object/rows/0/cells/0"));
                assertEquals(
                        List.of("Name", ""), texts(events, "/object/columnDefinitions/0/name"));
            }
        }
    }

    @Test
    void deprecatedPathWatchesOneObject() throws Exception {
        try (var registry = TestRegistry.open()) {
            create(registry, "a");
            create(registry, "b");

            try (var watch = registry.watch("/api/v1/watch/namespaces/default/configmaps/b")) {
                assertEquals("b", name(watch.await(1).getFirst()));
            }
        }
    }

    private static List<String> texts(List<JsonNode> events, String pointer) {
        return events.stream().map(event -> event.at(pointer).asString("")).toList();
    }
}
