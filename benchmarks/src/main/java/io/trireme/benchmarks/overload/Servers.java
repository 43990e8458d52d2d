package io.trireme.benchmarks.overload;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.overload.ApiCaller;

import java.io.IOException;
import java.time.Duration;

/** A cluster without nodes whose servers have default settings and a heap of 1 GiB. */
record Servers(RunningCluster cluster) implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    static Servers up(int count) throws IOException, InterruptedException {
        return new Servers(RunningCluster.upWithHeap(count, 0, "1g"));
    }

    /** Connects to the Raft leader, past the balancer. */
    ApiCaller admin() throws IOException, InterruptedException {
        String leader = cluster.awaitStatus(ClusterState::whole, LIMIT).raftLeader().orElseThrow();
        return ApiCaller.admin(cluster, cluster.apiAddress(leader));
    }

    static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
