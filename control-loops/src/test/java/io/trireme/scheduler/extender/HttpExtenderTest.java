package io.trireme.scheduler.extender;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.scheduler.framework.Extender.Victims;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import javax.net.ssl.SSLContext;

final class HttpExtenderTest {
    private static final Pod POD = pod("web", "cpu");
    private static final List<NodeInfo> NODES = List.of(node("n1"), node("n2"), node("n3"));

    private HttpServer server;
    private volatile String path;
    private volatile JsonNode request;
    private volatile int status = 200;
    private volatile String response = "{}";
    private volatile boolean stalls;

    private static Pod pod(String name, String resource) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .withUid("uid-" + name)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withNewResources()
                .addToLimits(resource, new Quantity("1"))
                .endResources()
                .endContainer()
                .endSpec()
                .build();
    }

    private static NodeInfo node(String name) {
        return new NodeInfo(
                new NodeBuilder().withNewMetadata().withName(name).endMetadata().build());
    }

    @BeforeEach
    void start() throws IOException {
        server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        0,
                        "/",
                        this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        path = exchange.getRequestURI().getPath();
        request = JsonMapper.shared().readTree(exchange.getRequestBody().readAllBytes());
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(response.replace('\'', '"').getBytes(UTF_8));
        exchange.getResponseBody().flush();
        if (!stalls) {
            exchange.close();
        }
    }

    private HttpExtender extender(boolean nodeCacheCapable) throws Exception {
        return new HttpExtender(
                new ExtenderConfig(
                        "http://127.0.0.1:" + server.getAddress().getPort() + "/x",
                        new ExtenderConfig.Verbs("filter", "prioritize", "preempt", "bind"),
                        3,
                        stalls ? Duration.ofMillis(200) : Duration.ofMinutes(1),
                        nodeCacheCapable,
                        Set.of("a.example/gpu"),
                        false),
                SSLContext.getDefault());
    }

    private void assertFilterFails(String problem) throws Exception {
        var extender = extender(true);
        var failure = assertThrows(ExtenderException.class, () -> extender.filter(POD, NODES));
        assertTrue(failure.getMessage().contains(problem), failure::getMessage);
    }

    @Test
    void onlyPodsWithAManagedResourceAreOfInterest() throws Exception {
        assertFalse(extender(true).isInterested(POD));
        assertTrue(extender(true).isInterested(pod("gpu", "a.example/gpu")));
    }

    @Test
    void filterExchangesNamesInAnyCase() throws Exception {
        response =
                "{'nodes':null,'nodenames':['n1'],'failedNodes':{'n2':'busy'},'FailedAndUnresolvableNodes':{'n3':'old'},'error':''}";
        var result = extender(true).filter(POD, NODES);
        assertEquals("/x/filter", path);
        assertEquals("[\"n1\",\"n2\",\"n3\"]", request.path("NodeNames").toString());
        assertEquals(Set.of("n1"), result.feasible());
        assertEquals(
                Map.of("n2", Status.unschedulable("busy"), "n3", Status.unresolvable("old")),
                result.rejected());
    }

    @Test
    void filterExchangesWholeNodes() throws Exception {
        response = "{'Nodes':{'items':[{'metadata':{'name':'n2'}}]}}";
        assertEquals(Set.of("n2"), extender(false).filter(POD, NODES).feasible());
        assertEquals("n3", request.at("/Nodes/items/2/metadata/name").asString());
        assertEquals("web", request.at("/Pod/metadata/name").asString());
    }

    @Test
    void scoresAreWeighted() throws Exception {
        response = "[{'Host':'n1','Score':10},{'host':'n2','score':1}]";
        assertEquals(Map.of("n1", 30L, "n2", 3L), extender(true).prioritize(POD, NODES));
    }

    @Test
    void bindNamesPodAndNode() throws Exception {
        extender(true).bind(POD, "n2");
        assertEquals(
                JsonMapper.shared()
                        .valueToTree(
                                Map.of(
                                        "PodName",
                                        "web",
                                        "PodNamespace",
                                        "shop",
                                        "PodUID",
                                        "uid-web",
                                        "Node",
                                        "n2")),
                request);
    }

    @Test
    void preemptKeepsTheVictimsThatTheExtenderAccepts() throws Exception {
        var one = PodInfo.of(pod("one", "cpu"));
        var both = new Victims(List.of(one, PodInfo.of(pod("two", "cpu"))), 0);
        response =
                "{'NodeNameToMetaVictims':{'n1':{'Pods':[{'UID':'uid-one'}],'NumPDBViolations':1}}}";
        assertEquals(
                Map.of("n1", new Victims(List.of(one), 1)),
                extender(true).preempt(POD, Map.of("n1", both, "n2", both)));
        assertEquals("uid-two", request.at("/NodeNameToMetaVictims/n2/Pods/1/UID").asString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    500 | {} | filter failed: status 500
                    200 | {'Error':'no database'} | filter failed: no database
                    200 | <html> | not JSON
                    200 | `` | the response is empty
                    200 | {'NodeNames':['n9']} | "n9", which was not offered
                    """)
    void badResponseFailsTheCall(int code, String body, String problem) throws Exception {
        status = code;
        response = body;
        assertFilterFails(problem);
    }

    @Test
    void bodyThatNeverEndsTimesOut() throws Exception {
        stalls = true;
        assertFilterFails("no response within 200 ms");
    }

    @Test
    void oversizedResponseIsCutOff() throws Exception {
        response = " ".repeat(ExtenderClient.RESPONSE_MAX_BYTES) + "{}";
        assertFilterFails("exceeds capacity: " + ExtenderClient.RESPONSE_MAX_BYTES);
    }
}
