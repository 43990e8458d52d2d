package io.trireme.deploy.cluster;

import io.trireme.deploy.config.CommandHint;
import io.trireme.deploy.status.ClusterStatus;
import io.trireme.deploy.status.ServerStatus;
import io.trireme.deploy.status.ServerStatus.LeaseStatus;
import io.trireme.deploy.status.StatusReader;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

import javax.net.ssl.SSLContext;

/**
 * Waits until a started cluster serves, with time limits that count from this object's creation:
 * every server ready, both leaders there, every node Ready as seen through the balancer. Ends early
 * when a process ends, with what it last printed.
 */
public final class ClusterReadiness {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(2);
    private static final List<String> LEADERS = List.of("controller-manager", "scheduler");
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final LocalCluster cluster;
    private final StatusReader reader;
    private final SSLContext tls;
    private final long start = System.nanoTime();
    private final Set<String> told = new HashSet<>();

    public ClusterReadiness(LocalCluster cluster, StatusReader reader, SSLContext tls) {
        this.cluster = cluster;
        this.reader = reader;
        this.tls = tls;
    }

    /**
     * @param progress is told each thing once, when it becomes ready
     * @throws IOException if a process ended or the time is over; says what was missing
     */
    public void await(Duration limit, BiConsumer<String, String> progress)
            throws IOException, InterruptedException {
        try (var http =
                HttpClient.newBuilder().sslContext(tls).connectTimeout(REQUEST_LIMIT).build()) {
            await(
                    cluster.processes().names(),
                    limit,
                    () -> {
                        String missing = missingOfControlPlane(progress);
                        return missing.isEmpty() ? missingOfNodes(http, progress) : missing;
                    });
        }
    }

    /** Like {@link #await}, but without the nodes. */
    public void awaitControlPlane(Duration limit, BiConsumer<String, String> progress)
            throws IOException, InterruptedException {
        await(
                cluster.processes().controlPlaneNames(),
                limit,
                () -> missingOfControlPlane(progress));
    }

    /**
     * Waits until one server answers, ready or not.
     *
     * @throws IOException if its process ended or the time is over
     */
    public void awaitAnswer(String server, Duration limit)
            throws IOException, InterruptedException {
        await(List.of(server), limit, () -> answers(server) ? "" : server + " is not responding");
    }

    /** What is missing, in words; empty when nothing is. */
    private interface Check {
        String missing() throws IOException, InterruptedException;
    }

    private void await(List<String> processes, Duration limit, Check look)
            throws IOException, InterruptedException {
        for (String missing = look.missing(); !missing.isEmpty(); missing = look.missing()) {
            refuseDead(processes);
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new IOException(
                        "not ready after %d s: %s; see: %s"
                                .formatted(
                                        limit.toSeconds(),
                                        missing,
                                        CommandHint.of("logs", cluster.folder())));
            }
            Thread.sleep(POLL);
        }
    }

    private boolean answers(String server) throws IOException, InterruptedException {
        return reader.read().servers().stream()
                .anyMatch(one -> one.name().equals(server) && one.raft().isPresent());
    }

    /**
     * @return what is not ready yet, in words; empty when all is
     */
    private String missingOfControlPlane(BiConsumer<String, String> progress)
            throws IOException, InterruptedException {
        ClusterStatus status = reader.read();

        String missing = "";
        for (ServerStatus server : status.servers()) {
            Optional<String> problem = status.findProblem(server);
            if (problem.isEmpty()) {
                tell(server.name(), "ready", progress);
            } else {
                missing = server.name() + " (" + problem.get() + ")";
            }
        }
        for (String leader : LEADERS) {
            Optional<String> holder =
                    Optional.ofNullable(status.leaders().get(leader)).flatMap(LeaseStatus::leader);
            if (holder.isEmpty() && leader.equals("scheduler") && !hasBuiltInScheduler()) {
                tell(leader, "disabled", progress);
            } else if (holder.isEmpty()) {
                missing = missing.isEmpty() ? "no leader of " + leader : missing;
            } else {
                tell(leader, "led by " + holder.get(), progress);
            }
        }
        return missing;
    }

    private boolean hasBuiltInScheduler() {
        return cluster.configuration(cluster.layout().servers().getFirst().name())
                .scheduler()
                .enabled();
    }

    private String missingOfNodes(HttpClient http, BiConsumer<String, String> progress)
            throws InterruptedException {
        if (cluster.layout().nodes().isEmpty()) {
            return "";
        }
        int ready = readyNodeCount(http);
        int wanted = cluster.layout().nodes().size();
        if (ready < wanted) {
            return ready + " of " + wanted + " nodes are ready";
        }
        // A Node stays Ready for a while after its agent has stopped, and is Ready before its
        // kubelet has the serving certificate that logs and exec need.
        if (cluster.layout().hasRealNodes()) {
            for (String node : cluster.layout().nodes()) {
                if (get(http, "/api/v1/nodes/" + node + "/proxy/healthz").isEmpty()) {
                    return "the kubelet of " + node + " is not healthy";
                }
            }
        }
        tell("nodes", ready + " of " + wanted + " ready", progress);
        return "";
    }

    private void tell(String what, String how, BiConsumer<String, String> progress) {
        if (told.add(what)) {
            progress.accept(
                    what, String.format("%s after %.1f s", how, (System.nanoTime() - start) / 1e9));
        }
    }

    private int readyNodeCount(HttpClient http) throws InterruptedException {
        JsonNode list = JSON.readTree(get(http, "/api/v1/nodes").orElse("{}"));
        return (int) list.path("items").valueStream().filter(ClusterReadiness::isReady).count();
    }

    /** The body of a successful response. */
    private Optional<String> get(HttpClient http, String path) throws InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("https://" + cluster.layout().balancer() + path))
                        .timeout(REQUEST_LIMIT)
                        .build();
        try {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException _) {
            // The balancer may not listen yet; asked again until the limit.
            return Optional.empty();
        }
    }

    private static boolean isReady(JsonNode node) {
        return node.path("status")
                .path("conditions")
                .valueStream()
                .anyMatch(
                        condition ->
                                condition.path("type").asString("").equals("Ready")
                                        && condition.path("status").asString("").equals("True"));
    }

    private void refuseDead(List<String> processes) throws IOException {
        for (String name : processes) {
            if (cluster.processes().find(name).isEmpty()) {
                throw new IOException(
                        name
                                + " did not start: "
                                + cluster.processes().exitReason(name)
                                + "\nThe other processes are running; stop them with: "
                                + CommandHint.of("down", cluster.folder()));
            }
        }
    }
}
