package io.trireme.chaostests.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.FixtureOrder;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.SharedCluster;
import io.trireme.client.ApiCall;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/** Rolling operations on the shared local cluster. Each case leaves the cluster whole and idle. */
@ExtendWith(SharedCluster.class)
@Order(FixtureOrder.DISTURBS)
final class OperationsIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String ROUTE = "/trireme/v1/operations";
    static final String PLAN = "{'kind':'%s','parameters':{'names':%s},'allowDowntime':false}";

    @Test
    void serverIsNotStoppedWhileAnotherIsSilentAndAnAbortEndsTheWait(RunningCluster cluster)
            throws Exception {
        ClusterState before = cluster.awaitStatus(ClusterState::whole, LIMIT);
        var followers =
                cluster.servers().stream()
                        .filter(name -> !name.equals(before.raftLeader().orElseThrow()))
                        .toList();
        String target = followers.getFirst();
        cluster.pause(followers.getLast());
        try (var command = cluster.start("restart", "--yes", target)) {
            command.awaitProgress(target + " cannot stop yet", LIMIT);

            assertPrints("undone; the cause: aborted by", cluster.trireme("operation abort"));

            assertEquals(1, command.await(LIMIT).exit());
        } finally {
            cluster.resume(followers.getLast());
        }
        ClusterState after = cluster.awaitStatus(ClusterState::whole, LIMIT);
        assertEquals(before.server(target).pid(), after.server(target).pid());
    }

    /** Server-3 receives the requests, so those for server-1 are forwarded. */
    @ParameterizedTest
    @ValueSource(strings = {"server-3", "server-1"})
    void nodeMayOnlyAskForItsOwnTasks(String server, RunningCluster cluster) throws Exception {
        Path pki = cluster.folder().resolve("pki");
        SSLContext node =
                TlsContexts.mutual(
                        cluster.admin().ca(),
                        pki.resolve("node-hollow-1.crt"),
                        pki.resolve("node-hollow-1.key"));

        assertEquals(200, post(cluster, server, node, "/tasks/claim", "{'machine':'hollow-1'}"));
        assertEquals(403, post(cluster, server, node, "/tasks/claim", "{'machine':'hollow-2'}"));
        assertEquals(403, post(cluster, server, node, "/tasks/claim", "{'machine':'server-1'}"));
        assertEquals(
                403,
                post(
                        cluster,
                        server,
                        node,
                        "/tasks/decline",
                        "{'machine':'server-1','reason':''}"));
        assertEquals(403, post(cluster, server, node, "/control", "{'control':'ABORT'}"));
        assertEquals(403, post(cluster, server, node, "", "{}"));
    }

    @Test
    void badRequestsAreRejected(RunningCluster cluster) throws Exception {
        SSLContext admin = cluster.adminTls();
        assertEquals(400, post(cluster, admin, "", "{'id':"));
        assertEquals(404, post(cluster, "server-9", admin, "", "{}"));
        assertEquals(400, post(cluster, admin, "/plan", PLAN.formatted("restart", "null")));
        assertEquals(409, post(cluster, admin, "/plan", PLAN.formatted("other", "''")));
        assertEquals(409, post(cluster, admin, "/plan", PLAN.formatted("restart", "'hollow-1'")));
    }

    static void assertPrints(String text, Result result) {
        assertTrue((result.out() + result.err()).contains(text), result::describe);
    }

    /** Sends JSON that is written with single quotes, and returns the status. */
    static int post(RunningCluster cluster, SSLContext tls, String path, String body)
            throws Exception {
        return post(cluster, "server-3", tls, path, body);
    }

    private static int post(
            RunningCluster cluster, String server, SSLContext tls, String path, String body)
            throws Exception {
        var headers =
                new TreeMap<>(Map.of("content-type", "application/json", "trireme-server", server));
        byte[] json = body.replace('\'', '"').getBytes(UTF_8);
        var servers = List.of(cluster.apiAddress("server-3"));
        try (var transport = new HttpTransport(HttpTransportConfig.of(servers, tls))) {
            return transport.call(new ApiCall("POST", ROUTE + path, headers, json)).status();
        }
    }
}
