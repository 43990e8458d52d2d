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

    ProcessHandle first() throws IOException {
        return cluster.process(cluster.servers().getFirst());
    }

    /** Kills all servers and starts them again. Returns the seconds until all are ready. */
    double restart() throws Exception {
        var names = cluster.servers();
        for (String name : names) {
            cluster.kill(name);
        }
        long start = System.nanoTime();
        try (var up = cluster.start("up", "--servers=" + names.size(), "--nodes=0", "--wait=300")) {
            for (String name : names) {
                awaitReady(name, start);
            }
            double seconds = secondsSince(start);
            up.await(LIMIT).requireSuccess();
            return seconds;
        }
    }

    private void awaitReady(String name, long start) throws IOException, InterruptedException {
        try (var admin = ApiCaller.admin(cluster, cluster.apiAddress(name))) {
            while (!ready(admin)) {
                if (System.nanoTime() - start > LIMIT.toNanos()) {
                    throw new IOException(name + " is not ready after " + LIMIT);
                }
                Thread.sleep(100);
            }
        }
    }

    private static boolean ready(ApiCaller admin) throws InterruptedException {
        try {
            return admin.get("/readyz") == 200;
        } catch (IOException _) {
            // The server does not listen yet.
            return false;
        }
    }

    static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
