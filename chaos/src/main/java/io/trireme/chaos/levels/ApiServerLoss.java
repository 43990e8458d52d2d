package io.trireme.chaos.levels;

import io.trireme.chaos.application.Application;
import io.trireme.chaos.application.ClientLog;
import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.scenario.Waiting;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.Target;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Level 3: every client of the kubeconfig's address moves on when its API server is lost. */
record ApiServerLoss(Loss loss) implements Scenario {
    @Override
    public String name() {
        return "api-" + loss.verb();
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(3);
    }

    @Override
    public String description() {
        return (loss == Loss.SILENCE ? "Silences" : "Kills")
                + " the server that a client reaches through the balancer or virtual IP.";
    }

    @Override
    public List<Action> actions() {
        return loss.actions();
    }

    @Override
    public Optional<String> needs(Target target) {
        var endpoints = target.endpoints();
        return Scenario.threeServers(target)
                .or(() ->
                        Optional.of("a kubeconfig that names a balancer or virtual IP")
                                .filter(_ ->
                                        endpoints.servers().containsValue(endpoints.balancer())));
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        String description = loss.verb() + " a client's API server";
        String server = context.randomBalancedServer();
        Optional<Application> pod = startPodClient(context, server);
        Fault fault = context.inject(loss, description, server);
        context.pause();
        fault.forEveryClient().awaitRecovery();
        context.note("the outages of writes and reads are those of the balancer's slowest client");
        if (pod.isPresent()) {
            context.await(
                    "a pod's connections to the API to work",
                    () -> findFailing(pod.get(), fault.startNanos()));
            ClientLog during = pod.get().readLog().since(fault.startNanos());
            context.note(
                    "%d of a pod's %d connections to the API failed, and the last of those began %s after the fault"
                            .formatted(
                                    during.failures(),
                                    during.requests().size(),
                                    MachineLoss.seconds(during.outage(fault.startNanos()))));
        }
    }

    /**
     * Starts a client of the Service {@code kubernetes} beside another server, if the cluster runs
     * containers.
     */
    private static Optional<Application> startPodClient(ScenarioContext context, String victim)
            throws IOException, InterruptedException {
        Target target = context.target();
        Optional<String> node =
                target.servers().stream()
                        .filter(server -> !server.equals(victim))
                        .flatMap(server -> target.findNode(server).stream())
                        .findFirst();
        if (node.isEmpty() || target.findImage().isEmpty()) {
            return Optional.empty();
        }
        var application =
                new Application(context::api, context.namespace(), target.findImage().get());
        context.onExit("delete the pod that calls the API", application::delete);
        application.createApiClient(node.get());
        long start = System.nanoTime();
        Optional<String> problem =
                Waiting.until(MachineLoss.TIMEOUT, () -> findFailing(application, start));
        problem.ifPresent(cause -> context.note("no pod's outage is measured: " + cause));
        return problem.isPresent() ? Optional.empty() : Optional.of(application);
    }

    private static Optional<String> findFailing(Application client, long sinceNanos)
            throws InterruptedException {
        return MachineLoss.tolerant(() ->
                client.readLog()
                                        .since(sinceNanos)
                                        .sinceLastFailure()
                                        .length()
                                        .compareTo(MachineLoss.STEADY)
                                < 0
                        ? Optional.of("a pod's connections to the API fail")
                        : Optional.empty());
    }
}
