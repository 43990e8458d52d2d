package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.eventually;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.trireme.api.timeline.TimelineReport;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.config.ServerConfig;
import io.trireme.config.store.StoreSettings;
import io.trireme.node.agent.Agent;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.node.agent.JoinConfig;
import io.trireme.node.agent.RestartingAgent;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinClient;
import io.trireme.server.Server;
import io.trireme.store.Revision;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.RestoredMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * An agent whose only server comes back at the same address, with the same CA and another store.
 */
final class AgentHistoryIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir Path root;
    private TestCluster cluster;
    private JoinClient admin;
    private AgentConfig config;
    private RestartingAgent agent;

    private String[] settings(String store, String clusterId) {
        return new String[] {
            "--backup-interval=0",
            "--archive-retention=0",
            "--data-dir=" + root.resolve(store),
            "--cluster-id=" + clusterId
        };
    }

    private ServerConfig serverConfig(String store, String clusterId) {
        return cluster.configuration(FIRST, settings(store, clusterId));
    }

    private void serve(String store, String clusterId) throws Exception {
        cluster.open(FIRST, settings(store, clusterId));
        eventually().untilAsserted(admin::requireReady);
    }

    @BeforeEach
    void join() throws Exception {
        cluster = TestCluster.of(root.resolve("cluster"), 1);
        ServerConfig first = serverConfig("first", "one");
        var address = List.of(JoinClient.url(first.apiBind()));
        admin = JoinClient.asAdmin(address, first.pkiDir());
        serve("first", "one");
        var token = new ClusterTokens(admin.api(), first.pkiDir()).create(false, Optional.empty());
        config =
                AgentIT.config(
                        "n",
                        new JoinConfig(
                                address,
                                Optional.of(token.caHash()),
                                () -> Optional.of(token.bootstrap()),
                                LIMIT),
                        root.resolve("node"));
        startAgent();
        patiently().until(() -> Files.exists(root.resolve("node/agent/history")));
        admin.api()
                .resource(Node.class)
                .create(new NodeBuilder().withNewMetadata().withName("n").endMetadata().build());
        create("early");
    }

    private void startAgent() throws Exception {
        agent =
                RestartingAgent.open(
                        () -> config,
                        next -> Agent.open(next, InstantSource.system(), new SecureRandom()));
    }

    @AfterEach
    void stop() {
        try (var _ = cluster;
                var _ = admin;
                var _ = agent) {
            agent = null;
        }
    }

    private void create(String name) throws InterruptedException {
        admin.api()
                .resource(Service.class)
                .create(
                        new ServiceBuilder()
                                .withNewMetadata()
                                .withNamespace("default")
                                .withName(name)
                                .endMetadata()
                                .withNewSpec()
                                .withClusterIP("None")
                                .endSpec()
                                .build());
        patiently().ignoreException(IllegalStateException.class).until(() -> isCached(name));
    }

    private boolean isCached(String name) {
        return agent.context()
                .informers()
                .informer(Service.class)
                .find(new ObjectKey("default", name))
                .isPresent();
    }

    private void assertKeepsAway(String warning) throws InterruptedException {
        assertEquals(503, agent.context().client().call(ApiCall.get("/api/v1/services")).status());
        assertWarns(warning);
    }

    private void assertWarns(String warning) throws InterruptedException {
        String status =
                new String(admin.api().call(ApiCall.get("/trireme/v1/cluster")).body(), UTF_8);
        assertTrue(status.contains(warning), status);
    }

    private void restoreAs(ServerConfig restored) throws IOException {
        cluster.close();
        try (var store =
                RatisStore.open(
                        StoreSettings.of(serverConfig("first", "one")), new MetricRegistry())) {
            eventually().untilAsserted(store::currentRevision);
            try (var backup = store.backup()) {
                Files.copy(backup.content(), root.resolve("backup"));
            }
        }
        RestoredMember.make(
                StoreSettings.of(restored), root.resolve("backup"), new Revision(1_000_000_000));
    }

    /** The part of a repeated {@code join} that concerns the history. */
    private void repeatJoin() throws Exception {
        var access = new AgentAccess(config.dataDirectory(), "n");
        var other = access.findOtherHistory(admin.api()).orElseThrow();
        agent.close();
        access.acceptHistory(other);
        startAgent();
    }

    @Test
    void agentFollowsARestoreButNeitherTheOldClusterNorAnEmptyStore() throws Exception {
        restoreAs(serverConfig("restored", "two"));
        serve("restored", "two");
        create("restored");
        assertTrue(isCached("early"));

        serve("first", "one");
        assertKeepsAway("node n follows a cluster that has replaced this one");
        assertThrows(AgentConfigException.class, this::repeatJoin);

        serve("empty", "three");
        assertKeepsAway("node n does not follow this store");
        assertTrue(isCached("restored"));
        agent.close();
        startAgent();
        assertKeepsAway("repeating `trireme join`");

        repeatJoin();
        create("accepted");
    }

    @Test
    void agentListsAgainAfterARollback() throws Exception {
        cluster.close();
        try (var files = Files.walk(root.resolve("first"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        root.resolve("snapshot").resolve(root.resolve("first").relativize(file)));
            }
        }
        serve("first", "one");
        create("lost");
        // An agent stores its first position at once.
        agent.close();
        Files.delete(root.resolve("node/agent/history"));
        startAgent();
        patiently()
                .until(() -> isCached("lost") && Files.exists(root.resolve("node/agent/history")));

        serve("snapshot", "one");
        create("later");

        assertFalse(isCached("lost"));
        assertWarns("the store was rolled back");
    }

    @Test
    void agentLeavesAReadyServerForItsSuccessor() throws Exception {
        ServerConfig successor =
                TestCluster.of(root.resolve("other"), 1)
                        .configuration(
                                "server-1",
                                "--backup-interval=0",
                                "--archive-retention=0",
                                "--cluster-id=two",
                                "--pki-dir=" + serverConfig("first", "one").pkiDir());
        agent.close();
        restoreAs(successor);
        serve("first", "one");
        try (var _ = Server.open(successor, InstantSource.system(), new SecureRandom())) {
            Files.writeString(
                    root.resolve("node/agent/api-servers"),
                    JoinClient.url(successor.apiBind()).toString());
            startAgent();

            patiently()
                    .ignoreException(ApiUnreachableException.class)
                    .until(() ->
                            TimelineReport.parse(
                                            agent.context()
                                                    .client()
                                                    .call(ApiCall.get(TimelineReport.PATH))
                                                    .body())
                                    .filter(report -> report.clusterId().equals("two"))
                                    .isPresent());
        }
    }
}
