package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * What is asked about the present while the watch caches lag is answered by the store. Each request
 * first waits for the caches, so all of them are sent at once.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CacheFallbackTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";
    private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
    private static final String BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String NAMED = "{\"metadata\":{\"name\":\"%s\"}}";

    private final QuorumStore store = new QuorumStore(new InMemoryStore());
    private final TestRegistry registry = TestRegistry.over(store);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private Future<TestRegistry.Answer> list;
    private Future<TestRegistry.Answer> page;
    private Future<TestRegistry.Answer> emptied;
    private Future<TestRegistry.Answer> eviction;
    private Future<TestRegistry.Answer> binding;
    private Future<TestRegistry.Answer> unknown;
    private Future<TestRegistry.Answer> defined;
    private Future<OpenWatch> watch;

    @BeforeAll
    void askWhileTheCachesStandStill() throws InterruptedException {
        created(MAPS, NAMED.formatted("cached"));
        created(ACCOUNTS, NAMED.formatted("default"));
        created(
                PODS,
                """
                {"metadata":{"name":"p","labels":{"a":"b"}},"spec":{"nodeName":"n",
                "containers":[{"name":"c","image":"i"}]}}\
                """);
        var running = "{\"status\":{\"phase\":\"Running\"}}";
        assertEquals(200, registry.patch("merge", PODS + "/p/status", running).status());
        created(RBAC + "/clusterroles", role("writer", "create", "rolebindings"));
        created(RBAC + "/clusterroles", role("harmless", "create", "rolebindings"));
        created(RBAC + "/clusterrolebindings", binding("alice-writes", "writer"));
        registry.catchUp();
        store.breakWatch();
        store.awaitStalledWatch();

        created(MAPS, NAMED.formatted("new"));
        created(SECRETS, NAMED.formatted("new"));
        created(
                BUDGETS,
                """
                {"metadata":{"name":"pdb"},
                "spec":{"minAvailable":1,"selector":{"matchLabels":{"a":"b"}}}}\
                """);
        created(
                DEFINITIONS,
                """
                {"metadata":{"name":"things.example.org"},"spec":{"group":"example.org",
                "scope":"Cluster","names":{"plural":"things","kind":"Thing"},
                "versions":[{"name":"v1","served":true,"storage":true,
                "schema":{"openAPIV3Schema":{"type":"object"}}}]}}\
                """);
        var widened = role("harmless", "*", "*");
        var put = registry.call("PUT", RBAC + "/clusterroles/harmless", widened);
        assertEquals(200, put.status(), put.body());

        list = begin(() -> registry.get(MAPS));
        page = begin(() -> registry.get(MAPS + "?limit=1"));
        emptied = begin(() -> registry.call("DELETE", SECRETS, ""));
        eviction = begin(() -> registry.call("POST", PODS + "/p/eviction", NAMED.formatted("p")));
        binding =
                begin(() ->
                        registry.call(
                                "POST",
                                RBAC + "/namespaces/default/rolebindings",
                                HttpHeaders.of("Authorization", "Bearer alice"),
                                binding("more", "harmless")));
        unknown = begin(() -> registry.get("/apis/example.org/v1/others"));
        defined = begin(() -> registry.get("/apis/example.org/v1/things"));
        watch = begin(() -> registry.watch(MAPS + "?watch=true"));
    }

    @AfterAll
    void close() {
        threads.close();
        registry.close();
    }

    private <T> Future<T> begin(Callable<T> request) {
        return threads.submit(request);
    }

    private void created(String path, String body) throws InterruptedException {
        var answer = registry.call("POST", path, body);
        assertEquals(201, answer.status(), answer.body());
    }

    private static String role(String name, String verb, String resource) {
        return """
        {"metadata":{"name":"%s"},"rules":[{"verbs":["%s"],
        "apiGroups":["rbac.authorization.k8s.io"],"resources":["%s"]}]}\
        """
                .formatted(name, verb, resource);
    }

    private static String binding(String name, String role) {
        return """
        {"metadata":{"name":"%s"},"subjects":[{"kind":"User","name":"alice"}],
        "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"%s"}}\
        """
                .formatted(name, role);
    }

    private static void assertStatus(int status, Future<TestRegistry.Answer> answer)
            throws ExecutionException, InterruptedException {
        assertEquals(status, answer.get().status(), answer.get().body());
    }

    @Test
    void listHoldsWhatTheCacheLacks() throws Exception {
        assertStatus(200, list);
        assertEquals("cached", list.get().text("/items/0/metadata/name"));
        assertEquals("new", list.get().text("/items/1/metadata/name"));
    }

    @Test
    void pageLeadsToTheNext() throws Exception {
        assertStatus(200, page);
        String token = page.get().text("/metadata/continue");
        var next = registry.get(MAPS + "?limit=1&continue=" + token);
        assertEquals("new", next.text("/items/0/metadata/name"), next.body());
    }

    @Test
    void collectionIsEmptiedOfWhatTheCacheLacks() throws Exception {
        assertStatus(200, emptied);
        assertEquals(404, registry.get(SECRETS + "/new").status());
    }

    @Test
    void budgetThatTheCacheLacksGuardsItsPod() throws Exception {
        assertStatus(429, eviction);
    }

    /** In the cache the role is one that she has. */
    @Test
    void roleThatWasWidenedIsNotBoundByWhoHasLess() throws Exception {
        assertStatus(403, binding);
        String message = binding.get().text("/message");
        assertTrue(message.contains("permissions not currently held"), message);
    }

    @Test
    void whatNobodyDefinedIsNotFound() throws Exception {
        assertStatus(404, unknown);
    }

    /** For its client that is no reason to give up. */
    @Test
    void whatIsDefinedAndNotServedYetIsUnavailable() throws Exception {
        assertStatus(503, defined);
    }

    @Test
    void watchBeginsWithWhatTheCacheHolds() throws Exception {
        try (var open = watch.get()) {
            assertEquals("cached", open.await(1).getFirst().at("/object/metadata/name").asString());
        }
    }
}
