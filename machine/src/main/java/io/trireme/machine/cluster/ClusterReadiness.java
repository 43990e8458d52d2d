package io.trireme.machine.cluster;

import com.google.common.base.Suppliers;

import io.trireme.client.ApiCall;
import io.trireme.config.CommandHint;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.wait.Wait;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.Conditions;
import io.trireme.operations.status.ServerStatus;
import io.trireme.operations.status.ServerStatus.LeaseStatus;
import io.trireme.operations.status.StatusReader;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The checks that a started local cluster must pass, within one limit that counts from this
 * object's creation. A process that exits ends the wait with its last output.
 */
public final class ClusterReadiness {
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS_MIN = 200;
    private static final long PAUSE_MILLIS_MAX = 1_000;
    private static final List<String> LEADERS = List.of("controller-manager", "scheduler");

    private final LocalCluster cluster;
    private final StatusReader reader;
    private final Wait wait;
    private final BiConsumer<String, String> progress;
    private final Set<String> told = new HashSet<>();
    private final Supplier<Boolean> builtInScheduler = Suppliers.memoize(this::hasBuiltInScheduler);

    /**
     * @param progress is told each part once, when it becomes ready
     */
    public ClusterReadiness(
            LocalCluster cluster,
            StatusReader reader,
            Duration limit,
            BiConsumer<String, String> progress) {
        this.cluster = cluster;
        this.reader = reader;
        this.wait = Wait.upTo(limit);
        this.progress = progress;
    }

    /** Waits for every server, both leaders, and every node as seen through the balancer. */
    public void await() throws IOException, InterruptedException {
        var balancer = Endpoint.asAdmin(cluster.layout().balancer(), cluster.pkiFolder());
        try (var api = new AdminClient(balancer, REQUEST_LIMIT)) {
            await(
                    cluster.processes().names(),
                    () -> {
                        String missing = missingOfControlPlane();
                        return missing.isEmpty() ? missingOfNodes(api) : missing;
                    });
        }
    }

    public void awaitControlPlane() throws IOException, InterruptedException {
        await(cluster.processes().controlPlaneNames(), this::missingOfControlPlane);
    }

    /** Waits until one server responds, ready or not. */
    public void awaitAnswer(String server) throws IOException, InterruptedException {
        await(List.of(server), () -> answers(server) ? "" : server + " is not responding");
    }

    /** The check returns what is missing, or an empty text. */
    private void await(List<String> processes, Wait.Attempt<String, IOException> check)
            throws IOException, InterruptedException {
        for (String missing = check.run(); !missing.isEmpty(); missing = check.run()) {
            for (String name : processes) {
                if (cluster.processes().find(name).isEmpty()) {
                    throw cluster.processes().startFailure(name);
                }
            }
            if (!wait.every(pauseAfter(wait.elapsed())).pause()) {
                String logs = CommandHint.of("logs", cluster.folder());
                throw new IOException(
                        "not ready after %d s: %s; see: %s"
                                .formatted(wait.limit().toSeconds(), missing, logs));
            }
        }
    }

    /** A slow start usually lacks CPU time, which each poll takes from the servers. */
    private static Duration pauseAfter(Duration elapsed) {
        return Duration.ofMillis(
                Math.clamp(elapsed.toMillis() / 20, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
    }

    private boolean answers(String server) throws IOException, InterruptedException {
        return reader.read().servers().stream()
                .anyMatch(one -> one.name().equals(server) && one.raft().isPresent());
    }

    /**
     * @return what is not ready yet, in words; empty when all is
     */
    private String missingOfControlPlane() throws IOException, InterruptedException {
        ClusterStatus status = reader.read();

        String missing = "";
        for (ServerStatus server : status.servers()) {
            if (server.ready()) {
                tell(server.name(), "ready");
            } else {
                missing = server.name() + " (" + server.reason() + ")";
            }
        }
        for (String leader : LEADERS) {
            Optional<String> holder =
                    Optional.ofNullable(status.leaders().get(leader)).flatMap(LeaseStatus::leader);
            if (holder.isEmpty() && leader.equals("scheduler") && !builtInScheduler.get()) {
                tell(leader, "disabled");
            } else if (holder.isEmpty()) {
                missing = missing.isEmpty() ? "no leader of " + leader : missing;
            } else {
                tell(leader, "led by " + holder.get());
            }
        }
        return missing;
    }

    private boolean hasBuiltInScheduler() {
        return cluster.configuration(cluster.layout().servers().getFirst().name())
                .scheduler()
                .enabled();
    }

    private String missingOfNodes(AdminClient api) throws InterruptedException {
        List<String> nodes = cluster.layout().nodes();
        if (nodes.isEmpty()) {
            return "";
        }
        long ready;
        try {
            JsonNode listed = api.get("/api/v1/nodes", JsonNode.class).path("items");
            ready = listed.valueStream().filter(Conditions::isReady).count();
        } catch (IOException e) {
            return "the nodes cannot be listed (" + e.getMessage() + ")";
        }
        if (ready < nodes.size()) {
            return ready + " of " + nodes.size() + " nodes are ready";
        }
        // A Node stays Ready for a while after its agent has stopped, and is Ready before its
        // kubelet has the serving certificate that logs and exec need.
        for (String node : cluster.layout().hasRealNodes() ? nodes : List.<String>of()) {
            try {
                api.send(ApiCall.get("/api/v1/nodes/" + node + "/proxy/healthz"));
            } catch (IOException _) {
                return "the kubelet of " + node + " is not healthy";
            }
        }
        tell("nodes", ready + " of " + nodes.size() + " ready");
        return "";
    }

    private void tell(String what, String how) {
        if (told.add(what)) {
            progress.accept(
                    what,
                    "%s after %.1f s".formatted(how, (double) wait.elapsed().toMillis() / 1e3));
        }
    }
}
