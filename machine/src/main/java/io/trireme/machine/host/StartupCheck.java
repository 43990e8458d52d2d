package io.trireme.machine.host;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.machine.install.Service;
import io.trireme.node.task.Deadline;
import io.trireme.operations.Attempt;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.Conditions;
import io.trireme.operations.status.ServerStatus;
import io.trireme.operations.status.StatusReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The health check of a process that has just started. No passing error ends its wait, since the
 * task would then be repeated and restart the process again.
 */
final class StartupCheck implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StartupCheck.class);
    private static final Duration POLL = Duration.ofMillis(400);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(5);

    /** An agent without a kubelet reports nothing, so it only has to keep running this long. */
    private static final Duration AGENT_START = Duration.ofSeconds(10);

    private final Platform platform;
    private final Attempt attempt;
    private final boolean failsOnExit;
    private final Wait wait;
    private final AdminClient api;
    private Optional<StatusReader> status = Optional.empty();

    /**
     * @param failsOnExit false after a boot, when a service may fail until the network is up
     */
    StartupCheck(Platform platform, Attempt attempt, boolean failsOnExit) {
        this.platform = platform;
        this.attempt = attempt;
        this.failsOnExit = failsOnExit;
        this.wait =
                Wait.upTo(Duration.ofSeconds(attempt.claim().task().timeoutSeconds())).every(POLL);
        this.api = new AdminClient(platform);
    }

    void awaitServer() throws IOException, InterruptedException {
        await(Service.SERVER, this::findServerProblem);
    }

    private Optional<String> findServerProblem() throws IOException, InterruptedException {
        if (status.isEmpty()) {
            status = Optional.of(platform.openStatus());
        }
        ClusterStatus cluster = status.get().readWithVerdict();
        // A rotation may have replaced the credentials.
        if (cluster.servers().stream().anyMatch(one -> one.state() == ServerStatus.State.UNKNOWN)) {
            closeStatus();
        }
        return cluster.findStartProblem(platform.name());
    }

    /** Whether the node's agent itself says that it is not Ready, as without a CNI plugin. */
    boolean isNodeNotReady() throws IOException, InterruptedException {
        return readReady().path("status").asString("").equals("False");
    }

    /**
     * An agent writes its node's status when it starts.
     *
     * @param started by this machine's clock
     */
    void awaitAgent(Instant started, boolean requireReady)
            throws IOException, InterruptedException {
        if (!platform.hasKubelet()) {
            var stable = Deadline.in(AGENT_START);
            await(Service.AGENT, () -> Optional.of("it is starting").filter(_ -> !stable.passed()));
            return;
        }
        await(Service.AGENT, () -> findNodeProblem(readReady(), started, requireReady));
    }

    static Optional<String> findNodeProblem(JsonNode ready, Instant started, boolean requireReady) {
        JsonNode heartbeat = ready.path("lastHeartbeatTime");
        if (!heartbeat.isString()
                || Instant.parse(heartbeat.asString())
                        .isBefore(started.truncatedTo(ChronoUnit.SECONDS))) {
            return Optional.of("it has not reported its node's status");
        }
        return requireReady && !ready.path("status").asString("").equals("True")
                ? Optional.of("its node is not Ready: " + ready.path("message").asString(""))
                : Optional.empty();
    }

    private JsonNode readReady() throws IOException, InterruptedException {
        JsonNode node = api.get("/api/v1/nodes/" + platform.name(), JsonNode.class);
        return Conditions.find(node, "Ready").orElse(MissingNode.getInstance());
    }

    /** Waits until the check finds no problem. */
    private void await(Service service, Wait.Attempt<Optional<String>, IOException> check)
            throws IOException, InterruptedException {
        var nextReport = Deadline.in(REPORT_PERIOD);
        while (true) {
            String problem;
            try {
                if (platform.isRunning(service)) {
                    Optional<String> found = check.run();
                    if (found.isEmpty()) {
                        return;
                    }
                    problem = found.get();
                } else if (failsOnExit) {
                    throw failure(service, "has exited");
                } else {
                    problem = "it is not running";
                }
            } catch (TaskFailedException e) {
                throw e;
            } catch (IOException | RuntimeException e) {
                problem = String.valueOf(e.getMessage());
            }
            if (!wait.pause()) {
                throw failure(service, "is not healthy (" + problem + ")");
            }
            if (nextReport.passed()) {
                report("waiting for the " + service.command() + ": " + problem);
                nextReport = Deadline.in(REPORT_PERIOD);
            }
        }
    }

    private void report(String detail) throws TaskFailedException, InterruptedException {
        try {
            attempt.report(detail);
        } catch (TaskFailedException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The quorum may need the server that is starting.
            log.atDebug().setCause(e).log("cannot report progress");
        }
    }

    private TaskFailedException failure(Service service, String what)
            throws IOException, InterruptedException {
        String tail = platform.logTail(service).indent(2).stripTrailing();
        return new TaskFailedException(
                "the %s of %s %s. Its log ends with:\n%s"
                        .formatted(service.command(), platform.name(), what, tail));
    }

    private void closeStatus() {
        status.ifPresent(StatusReader::close);
        status = Optional.empty();
    }

    @Override
    public void close() {
        closeStatus();
        api.close();
    }
}
