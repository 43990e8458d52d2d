package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.HttpHeaders;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.util.List;

/** The watch of all Nodes that agents use. */
final class NodePeerViewTest {
    private static final String NODES = "/api/v1/nodes";
    private static final String VIEW = NODES + "?watch=true&triremeView=peer";

    private TestRegistry registry = TestRegistry.open();

    @AfterEach
    void close() {
        registry.close();
    }

    /** Returns the Node's resourceVersion. */
    private String create(String name) throws InterruptedException {
        String node =
                "{`metadata`:{`name`:`%s`},`status`:{`conditions`:[{`type`:`Ready`,`status`:`True`}]}}"
                        .formatted(name);
        return registry.call("POST", NODES, node.replace('`', '"'))
                .text("/metadata/resourceVersion");
    }

    private String patch(String path, String body) throws InterruptedException {
        var answer = registry.patch("strategic-merge", NODES + "/" + path, body.replace('`', '"'));
        assertEquals(200, answer.status(), answer.body());
        return answer.text("/metadata/resourceVersion");
    }

    /** The Node becomes so large that the cache of whole Nodes leaves it in the store. */
    private String reportStatus(String name) throws InterruptedException {
        return patch(
                name + "/status",
                """
                {`metadata`: {`annotations`: {`trireme.io/suspected-nodes`: `other`}},
                 `status`: {`images`: [{`names`: [`%s`]}], `conditions`: [
                  {`type`: `DiskPressure`, `status`: `True`},
                  {`type`: `Ready`, `lastHeartbeatTime`: `2026-01-02T03:09:05Z`}]}}
                """
                        .formatted("x".repeat(20_000)));
    }

    private static List<String> values(List<JsonNode> events, String pointer) {
        return events.stream().map(event -> event.at(pointer).asString("")).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 40})
    void eventsOfAnAgentDoNotGrowWithTheNodes(int count) throws Exception {
        String version = "";
        for (int i = 0; i < count; i++) {
            version = create("n" + i);
        }
        String from = "&resourceVersion=" + version;
        try (var peers = registry.watch(VIEW + from);
                var own =
                        registry.watch(
                                NODES + "?watch=true&fieldSelector=metadata.name%3Dn0" + from);
                var whole = registry.watch(NODES + "?watch=true" + from)) {
            for (int i = 0; i < count; i++) {
                reportStatus("n" + i);
            }
            registry.call("DELETE", NODES + "/n0", "");

            assertEquals(count + 1, whole.await(count + 1).size());
            assertEquals(List.of("DELETED"), values(peers.await(1), "/type"));
            assertEquals(List.of("MODIFIED", "DELETED"), values(own.await(2), "/type"));
        }
    }

    @Test
    void everyChangeThatPeersNeedArrivesAlsoAtARestartedServer() throws Exception {
        create("a");
        // A watch of whole Nodes at an older server can end at this version.
        String resumed = VIEW + "&resourceVersion=" + reportStatus("a");
        var versions =
                List.of(
                        patch("a", "{`spec`:{`podCIDR`:`10.244.1.0/24`}}"),
                        patch(
                                "a",
                                "{`metadata`:{`labels`:{`networking.trireme.io/tunnel`:`always`}}}"),
                        patch(
                                "a",
                                "{`metadata`:{`annotations`:{`networking.trireme.io/wireguard-key`:`k`}}}"),
                        patch(
                                "a/status",
                                "{`status`:{`addresses`:[{`type`:`InternalIP`,`address`:`192.0.2.1`}]}}"),
                        patch(
                                "a/status",
                                "{`status`:{`conditions`:[{`type`:`Ready`,`status`:`Unknown`}]}}"),
                        create("b"));
        try (var watch = registry.watch(resumed)) {
            assertEquals(versions, values(watch.await(6), "/object/metadata/resourceVersion"));
        }

        registry = registry.restarted();

        try (var watch = registry.watch(resumed)) {
            assertEquals(versions, values(watch.await(6), "/object/metadata/resourceVersion"));
        }
    }

    @Test
    void initialEventsAreReducedUnlessTheViewIsUnknown() throws Exception {
        create("a");
        reportStatus("a");
        try (var peers = registry.watch(VIEW);
                var unknown = registry.watch(VIEW + "2")) {
            JsonNode node = peers.await(1).getFirst().path("object");

            assertEquals(
                    "{\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}",
                    node.path("status").toString());
            assertFalse(node.path("metadata").has("managedFields"));
            assertTrue(unknown.await(1).getFirst().at("/object/status").has("images"));
        }
    }

    @Test
    void selectorsOtherFormsAndOtherResourcesAreRejected() throws Exception {
        assertEquals(400, registry.get(VIEW + "&labelSelector=a").status());
        assertEquals(400, registry.get(VIEW.replace("nodes", "pods")).status());
        for (String form :
                List.of(
                        "application/vnd.kubernetes.protobuf",
                        "application/json;as=Table;g=meta.k8s.io;v=v1")) {
            assertEquals(
                    400, registry.call("GET", VIEW, HttpHeaders.of("Accept", form), "").status());
        }
    }
}
