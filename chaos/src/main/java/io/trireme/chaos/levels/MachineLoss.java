package io.trireme.chaos.levels;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.chaos.application.Application;
import io.trireme.chaos.application.ClientLog;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Outage;
import io.trireme.chaos.report.Sample.Status;
import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.scenario.Waiting;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.Role;
import io.trireme.chaos.targets.Target;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Level 5: an application keeps serving when a machine loses power, and its pod is replaced. The
 * machine is that of the controllers' leader, the worst case: a successor must notice the loss.
 */
final class MachineLoss implements Scenario {

    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(500);

    /** Longer than the client's timeout, so that every failure before it has been logged. */
    static final Duration STEADY = Duration.ofSeconds(4);

    /** The other pods get most requests, so only an outage of the whole Service lasts this long. */
    private static final Duration FAILURE_MAX = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "machine-loss";
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(5);
    }

    @Override
    public String description() {
        return "Powers off a machine, server and node, under an application behind a Service.";
    }

    @Override
    public List<Action> actions() {
        return Loss.MACHINE.actions();
    }

    @Override
    public Optional<String> needs(Target target) {
        return Scenario.threeServers(target)
                .or(() -> target.needs(Action.KILL_MACHINE))
                .or(() ->
                        target.findImage().isEmpty()
                                ? Optional.of("a busybox image in the target file's key image")
                                : Optional.empty());
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        Target target = context.target();
        List<String> nodes =
                target.servers().stream()
                        .map(server -> target.findNode(server).orElseThrow())
                        .toList();
        requireBefore(() -> findNodeProblem(context, nodes), Duration.ofSeconds(10));
        var application =
                new Application(
                        context::api, context.namespace(), target.findImage().orElseThrow());
        context.onExit("delete the application", application::delete);
        context.progress("starting the application");
        application.createServers(nodes);
        requireBefore(() -> findMissingPod(application, nodes.size(), ""), TIMEOUT);

        String server = context.leader(Role.CONTROLLERS);
        String node = target.findNode(server).orElseThrow();
        application.createClient(nodes.get((nodes.indexOf(node) + 1) % nodes.size()));
        requireBefore(() -> findUnserved(application, nodes.size(), ""), TIMEOUT);
        Map<String, String> pods = application.readyServers();
        if (!pods.containsValue(node)) {
            throw new NotRunException("no pod of the application runs on " + node);
        }

        Fault fault = context.inject(Loss.MACHINE, "power off a machine", server);
        fault.awaitRecovery();
        Optional<String> problem =
                await(() -> findUnserved(application, nodes.size(), node), TIMEOUT);
        ClientLog log = application.readLog();
        if (log.since(System.nanoTime() - STEADY.toNanos()).responders().stream()
                .anyMatch(pod -> node.equals(pods.get(pod)))) {
            throw new NotRunException(
                    "the fault had no visible effect: a pod on " + node + " still responds");
        }
        addSamples(context, log);
        checkRequests(context, fault, log.since(fault.startNanos()));
        context.check(replacement(log.since(fault.startNanos()), fault, pods, problem));

        fault.heal();
        context.await(
                "the node to return",
                TIMEOUT,
                () -> tolerant(() -> findNodeProblem(context, nodes)));
        addSamples(context, application.readLog().since(log.requests().getLast().endNanos()));
    }

    static void addSamples(ScenarioContext context, ClientLog log) {
        for (ClientLog.Request request : log.requests()) {
            Status status = request.pod().isPresent() ? Status.OK : Status.FAILED;
            context.addSample(
                    Measured.APPLICATION, request.startNanos(), request.endNanos(), status);
        }
    }

    static void checkRequests(ScenarioContext context, Fault fault, ClientLog during) {
        Duration outage = during.outage(fault.startNanos());
        boolean recovered = during.sinceLastFailure().length().compareTo(STEADY) >= 0;
        fault.addOutage(Measured.APPLICATION, new Outage(outage, recovered));
        String summary =
                "%d of %d requests failed, the last one %s after the fault"
                        .formatted(during.failures(), during.requests().size(), seconds(outage));
        context.progress("application: " + summary);
        context.check(
                new CheckResult(
                        "application",
                        summary,
                        during.longestFailure().compareTo(FAILURE_MAX) > 0
                                ? List.of(
                                        "no request succeeded for "
                                                + seconds(during.longestFailure()))
                                : List.of()));
    }

    private static CheckResult replacement(
            ClientLog log, Fault fault, Map<String, String> oldPods, Optional<String> problem) {
        String summary =
                log.requests().stream()
                        .filter(request ->
                                request.pod().filter(pod -> !oldPods.containsKey(pod)).isPresent())
                        .findFirst()
                        .map(request -> Duration.ofNanos(request.endNanos() - fault.startNanos()))
                        .map(time -> "a new pod served " + seconds(time) + " after the fault")
                        .orElse("no new pod served");
        return new CheckResult(
                "pod replacement",
                summary,
                problem.map(what -> "after " + TIMEOUT.toSeconds() + " s, " + what).stream()
                        .toList());
    }

    static Optional<String> findNodeProblem(ScenarioContext context, List<String> nodes)
            throws InterruptedException {
        for (String name : nodes) {
            Optional<Node> node = context.api().resource(Node.class).find("", name);
            if (node.isEmpty()) {
                return Optional.of("there is no Node " + name);
            }
            if (node.get().getStatus().getConditions().stream()
                    .noneMatch(
                            is -> is.getType().equals("Ready") && is.getStatus().equals("True"))) {
                return Optional.of(name + " is not ready");
            }
            if (!node.get()
                    .getMetadata()
                    .getAnnotations()
                    .containsKey(NodeAgentNames.LEASE_DURATION_ANNOTATION)) {
                return Optional.of("it needs node-failover: fast on every server");
            }
        }
        return Optional.empty();
    }

    /**
     * @param lostNode a node whose pods do not count; empty for none
     */
    private static Optional<String> findMissingPod(
            Application application, int replicas, String lostNode) throws InterruptedException {
        long ready =
                application.readyServers().values().stream()
                        .filter(node -> !node.equals(lostNode))
                        .count();
        if (ready >= replicas) {
            return Optional.empty();
        }
        String why = application.findWaitingReason().map(reason -> " (" + reason + ")").orElse("");
        return Optional.of(ready + " of the application's " + replicas + " pods are ready" + why);
    }

    /** Empty once all replicas are ready and have responded, and no request has failed lately. */
    static Optional<String> findUnserved(Application application, int replicas, String lostNode)
            throws InterruptedException {
        Optional<String> missing = findMissingPod(application, replicas, lostNode);
        if (missing.isPresent()) {
            return missing;
        }
        ClientLog steady = application.readLog().sinceLastFailure();
        if (steady.length().compareTo(STEADY) < 0) {
            return Optional.of("requests to the application's Service fail");
        }
        var silent = new ArrayList<>(application.readyServers().keySet());
        silent.removeAll(steady.responders());
        return silent.stream().findFirst().map(pod -> pod + " gets no requests");
    }

    static void requireBefore(Waiting.Condition condition, Duration timeout)
            throws InterruptedException {
        Optional<String> problem = await(condition, timeout);
        if (problem.isPresent()) {
            throw new NotRunException(problem.get());
        }
    }

    static Optional<String> await(Waiting.Condition condition, Duration timeout)
            throws InterruptedException {
        return Waiting.until(timeout, () -> tolerant(condition));
    }

    /** Polls slowly, since each poll reads the client's whole log, and outlasts failed calls. */
    static Optional<String> tolerant(Waiting.Condition condition) throws InterruptedException {
        Thread.sleep(POLL);
        try {
            return condition.findProblem();
        } catch (ApiUnreachableException | ApiClientException e) {
            return Optional.of(e.getMessage());
        }
    }

    static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
    }
}
