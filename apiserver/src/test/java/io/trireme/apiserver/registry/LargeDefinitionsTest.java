package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;

import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.routes.CatalogOpenApi;
import io.trireme.store.AnswerSpace;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Large CustomResourceDefinitions cost work only when they change or are used. */
final class LargeDefinitionsTest {
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    /** So small that no large body is kept: whoever parses a definition reads it from the store. */
    private static final long HEAP_BYTES = 2 << 20;

    private final AtomicInteger readsOfFirst = new AtomicInteger();
    private final TestRegistry registry =
            TestRegistry.withHeap(
                    new ForwardingStore(new InMemoryStore()) {
                        @Override
                        public RangeOutcome range(RangeRequest request, AnswerSpace space) {
                            if (request.range()
                                    .start()
                                    .toUtf8()
                                    .endsWith("/firsts.a.example.org")) {
                                readsOfFirst.incrementAndGet();
                            }
                            return super.range(request, space);
                        }
                    },
                    HEAP_BYTES);

    @AfterEach
    void close() {
        registry.close();
    }

    /** Creates a definition and waits until it is served; returns its size in bytes. */
    private int define(String name, String group, int fields, int rules)
            throws InterruptedException {
        String properties =
                IntStream.range(0, fields)
                        .mapToObj(i -> field(i, i < rules))
                        .collect(Collectors.joining(","));
        String json =
                """
                {"metadata": {"name": "%1$ss.%2$s"},
                 "spec": {"group": "%2$s", "scope": "Cluster",
                  "names": {"plural": "%1$ss", "kind": "K%1$s"},
                  "versions": [{"name": "v1", "served": true, "storage": true, "schema": {
                   "openAPIV3Schema": {"type": "object", "properties": {
                    "spec": {"type": "object", "properties": {%3$s}}}}}}]}}
                """
                        .formatted(name, group, properties);
        var created = registry.call("POST", DEFINITIONS, json);
        assertEquals(201, created.status(), created.body());
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .until(() ->
                        registry.api.catalog().definitions().stream()
                                .anyMatch(one -> one.plural().equals(name + "s")));
        return json.length();
    }

    private static String field(int number, boolean withRule) {
        String rule =
                ",\"x-kubernetes-validations\":[{\"rule\":\"self.startsWith('a') || !self.contains('b')\"}]";
        return "\"f%d\":{\"type\":\"string\",\"maxLength\":64,\"description\":\"%s\"%s}"
                .formatted(number, "A field. ".repeat(18), withRule ? rule : "");
    }

    @Test
    void theFeedNeitherParsesSchemasNorCompilesRules() throws Exception {
        var feed = new AtomicLong();
        try (var _ =
                registry.api
                        .reader()
                        .onChange(
                                CustomDefinition.RESOURCE,
                                () -> feed.set(Thread.currentThread().threadId()))) {
            // Loads the classes that any definition needs.
            define("warm", "a.example.org", 1, 1);
        }
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getThreadAllocatedBytes(feed.get());

        int size = define("first", "a.example.org", 400, 40);

        // The feed copies each of the two versions a few times; compiling allocates far more.
        long allocated = threads.getThreadAllocatedBytes(feed.get()) - before;
        assertTrue(allocated < 20L * size, allocated + " bytes for " + size);
        var rejected =
                registry.call(
                        "POST",
                        "/apis/a.example.org/v1/firsts",
                        "{\"apiVersion\":\"a.example.org/v1\",\"kind\":\"Kfirst\",\"metadata\":{\"name\":\"x\"},\"spec\":{\"f39\":\"b\"}}");
        assertEquals(422, rejected.status());
        assertTrue(rejected.body().contains("failed rule"), rejected.body());
    }

    @Test
    void anUnchangedDefinitionIsNotReadAgain() throws InterruptedException {
        define("first", "a.example.org", 400, 0);
        // Establishing a definition takes a pass over all of them.
        define("second", "a.example.org", 1, 0);
        define("third", "a.example.org", 1, 0);
        int reads = readsOfFirst.get();

        define("fourth", "a.example.org", 1, 0);
        define("fifth", "a.example.org", 1, 0);

        assertEquals(reads, readsOfFirst.get());
    }

    @Test
    void openApiOfAnUnchangedDefinitionIsReused() throws InterruptedException {
        var documents =
                new CatalogOpenApi(
                        registry.api.catalog(), SchemaCatalog.builtIn(), new TreeMap<>());
        define("first", "a.example.org", 1, 0);
        var v2 = documents.customV2();
        byte[] v3 = documents.v3("apis/a.example.org/v1").orElseThrow();

        define("second", "b.example.org", 1, 0);

        // A fragment for each resource and for each group version, compared by identity.
        assertEquals(4, documents.customV2().size());
        assertEquals(v2, documents.customV2().subList(0, 2));
        assertSame(documents.customV2(), documents.customV2());
        assertSame(v3, documents.v3("apis/a.example.org/v1").orElseThrow());
    }

    @Test
    void openApiV2IsStreamedWithATagThatFollowsTheDefinitions() throws InterruptedException {
        define("first", "a.example.org", 1, 0);
        var known =
                HttpHeaders.of(
                        "If-None-Match",
                        registry.get("/openapi/v2").headers().first("Etag").orElseThrow());
        assertEquals(304, registry.call("GET", "/openapi/v2", known, "").status());

        define("second", "b.example.org", 1, 0);

        assertInstanceOf(
                ApiReply.Streaming.class,
                registry.handle(TestRegistry.request("GET", "/openapi/v2", known, "")));
        var definitions = registry.get("/openapi/v2").json().path("definitions");
        for (String name :
                List.of(
                        "org.example.a.v1.Kfirst",
                        "org.example.b.v1.Ksecond",
                        "io.k8s.api.core.v1.Pod")) {
            assertTrue(definitions.has(name), name);
        }
    }
}
