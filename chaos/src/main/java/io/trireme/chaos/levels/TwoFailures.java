package io.trireme.chaos.levels;

import static io.trireme.chaos.levels.MachineLoss.TIMEOUT;
import static io.trireme.chaos.levels.MachineLoss.addSamples;
import static io.trireme.chaos.levels.MachineLoss.await;
import static io.trireme.chaos.levels.MachineLoss.checkRequests;
import static io.trireme.chaos.levels.MachineLoss.findNodeProblem;
import static io.trireme.chaos.levels.MachineLoss.findUnserved;
import static io.trireme.chaos.levels.MachineLoss.requireBefore;
import static io.trireme.chaos.levels.MachineLoss.seconds;
import static io.trireme.chaos.levels.MachineLoss.tolerant;

import io.trireme.chaos.application.Application;
import io.trireme.chaos.application.ClientLog;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.Target;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A machine dies and returns, and then another dies, with no command in between. An application's
 * two replicas may run only on those two, so it survives only if one has moved back.
 */
final class TwoFailures implements Scenario {
    private static final int REPLICAS = 2;
    private static final Duration SPREAD_MAX = Duration.ofMinutes(3);

    private final MachineLoss one = new MachineLoss();

    @Override
    public String name() {
        return "two-failures";
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.empty();
    }

    @Override
    public String description() {
        return "Powers off two machines in turn, under an application that must spread again in between.";
    }

    @Override
    public List<Action> actions() {
        return one.actions();
    }

    @Override
    public Optional<String> needs(Target target) {
        return one.needs(target);
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        Target target = context.target();
        List<String> servers = target.servers();
        List<String> nodes =
                servers.stream().map(server -> target.findNode(server).orElseThrow()).toList();
        requireBefore(() -> findNodeProblem(context, nodes), Duration.ofSeconds(10));
        var application =
                new Application(
                        context::api, context.namespace(), target.findImage().orElseThrow());
        context.onExit("delete the application", application::delete);
        context.progress("starting the application");
        application.createLooseServers(nodes.subList(0, REPLICAS));
        application.createClient(nodes.getLast());
        requireBefore(() -> findUnserved(application, REPLICAS, ""), TIMEOUT);
        requireBefore(() -> findCrowding(application), SPREAD_MAX);

        lose(context, application, servers.get(0), nodes);
        long returned = System.nanoTime();
        Optional<String> crowding = await(() -> findCrowding(application), SPREAD_MAX);
        String spread =
                crowding.orElse(
                        "the replicas were apart again "
                                + seconds(Duration.ofNanos(System.nanoTime() - returned))
                                + " after the node's return");
        context.progress(spread);
        context.await(
                "a steady application",
                TIMEOUT,
                () -> tolerant(() -> findUnserved(application, REPLICAS, "")));
        ClientLog meanwhile = application.readLog().since(returned);
        context.check(
                new CheckResult(
                        "spread",
                        "%s, and %d of %d requests failed meanwhile"
                                .formatted(
                                        spread, meanwhile.failures(), meanwhile.requests().size()),
                        crowding.stream().toList()));
        lose(context, application, servers.get(1), nodes);
        addSamples(context, application.readLog());
    }

    private static void lose(
            ScenarioContext context, Application application, String server, List<String> nodes)
            throws IOException, InterruptedException {
        String node = context.target().findNode(server).orElseThrow();
        Fault fault = context.inject(Loss.MACHINE, "power off a machine", server);
        fault.awaitRecovery();
        context.await(
                "the replacements",
                TIMEOUT,
                () -> tolerant(() -> findUnserved(application, REPLICAS, node)));
        checkRequests(context, fault, application.readLog().since(fault.startNanos()));
        fault.heal();
        context.await(
                "the node to return",
                TIMEOUT,
                () -> tolerant(() -> findNodeProblem(context, nodes)));
        context.awaitWhole();
    }

    private static Optional<String> findCrowding(Application application)
            throws InterruptedException {
        Collection<String> nodes = application.readyServers().values();
        return nodes.size() == REPLICAS && Set.copyOf(nodes).size() == REPLICAS
                ? Optional.empty()
                : Optional.of("the ready replicas are on " + nodes);
    }
}
