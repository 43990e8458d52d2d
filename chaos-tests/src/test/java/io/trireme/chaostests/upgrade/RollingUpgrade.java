package io.trireme.chaostests.upgrade;

import static org.awaitility.Awaitility.await;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Three servers of the last release, and the steps of an operator who upgrades them.
 *
 * @param cluster with this build's commands
 * @param old the same cluster with the commands of the release, which its balancer and nodes run
 */
record RollingUpgrade(RunningCluster cluster, RunningCluster old) implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(5);

    private static final JsonMapper JSON = JsonMapper.builder().build();

    static RollingUpgrade start() throws IOException, InterruptedException {

        var root = Files.createTempDirectory("trireme-upgrade-");
        var old = RunningCluster.up(Release.require(), root, 3, 2, "hollow");
        return new RollingUpgrade(old.with(TriremeScript.require()), old);
    }

    /** Upgrades every server; the cluster version stays. */
    void upgradeAll() throws IOException, InterruptedException {
        for (String server : cluster.servers()) {
            upgrade(server);
        }
    }

    void upgrade(String server) throws IOException, InterruptedException {
        replace(server, cluster);
    }

    void rollBack(String server) throws IOException, InterruptedException {
        replace(server, old);
    }

    private void replace(String server, RunningCluster build)
            throws IOException, InterruptedException {

        await().atMost(LIMIT)
                .untilAsserted(() -> cluster.trireme("upgrade check", server).requireSuccess());
        cluster.stop(server);
        build.restart();
    }

    Result finish() throws IOException, InterruptedException {
        cluster.awaitStatus(ClusterState::whole, LIMIT);
        return cluster.trireme("upgrade finish");
    }

    /** The cluster version and then each server's, as {@code status} shows them; 0 for unknown. */
    List<Integer> versions() throws IOException, InterruptedException {
        JsonNode status =
                JSON.readTree(cluster.trireme("status", "-o=json", "--timeout=60s").out());
        return Stream.concat(
                        Stream.of(status.path("clusterVersion")),
                        status.path("servers").valueStream().map(server -> server.path("version")))
                .map(version -> version.asInt(0))
                .toList();
    }

    @Override
    public void close() throws IOException {
        old.close();
    }
}
