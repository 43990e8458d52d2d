package io.trireme.deploy.life;

import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.RbacPolicy;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.protection.history.HistoryClient;
import io.trireme.protection.history.HistoryRoutes;
import io.trireme.protection.history.Undelete;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code trireme undelete} of a Secret, from the servers' own archives. */
final class Undeletes implements Feature {
    private static final String NAMESPACE = "bin";
    private static final String SECRETS = "/api/v1/namespaces/" + NAMESPACE + "/secrets";

    private final World world;
    private int number;
    private int losses;
    private boolean open;
    private boolean succeeded;

    Undeletes(World world) {
        this.world = world;
    }

    @Override
    public void start(ServerProcess server) {
        server.addRoutes(
                new HistoryRoutes(
                                server.archive().history(),
                                BuiltInKinds::definitions,
                                server.objects(),
                                Authorizer.of(
                                        new RbacPolicy(List.of(), List.of(), List.of(), List.of())))
                        ::before);
    }

    @Override
    public List<Step> steps() {
        return List.of(
                new SimpleStep(
                        StepTypes.UNDELETE,
                        _ -> createAndDelete(),
                        context ->
                                succeeded =
                                        world.administrator()
                                                .type(
                                                        context,
                                                        () ->
                                                                undelete(
                                                                        world.administrator()
                                                                                .client())),
                        _ -> {}));
    }

    private String name() {
        return "s" + number;
    }

    private void createAndDelete() throws IOException, InterruptedException {
        Wait.upTo(Duration.ofMinutes(1))
                .until(
                        "the archives to begin",
                        () ->
                                world.servers().stream()
                                        .allMatch(
                                                one -> one.archive().status().since().isPresent()));
        number++;
        losses = world.possibleLosses();
        AdminClient client = world.administrator().client();
        var secret =
                new TreeMap<>(
                        Map.of(
                                "apiVersion",
                                "v1",
                                "kind",
                                "Secret",
                                "metadata",
                                Map.of("name", name()),
                                "type",
                                name()));
        open = true;
        world.administrator()
                .prepare(
                        "kubectl",
                        () -> {
                            var _ = client.send(AdminClient.jsonPost(SECRETS, secret));
                            var _ =
                                    client.send(
                                            new ApiCall(
                                                    "DELETE",
                                                    SECRETS + "/" + name(),
                                                    new TreeMap<>(),
                                                    new byte[0]));
                            var _ =
                                    Administrator.retry(() ->
                                            new HistoryClient(client)
                                                    .plan("secret", NAMESPACE, name(), 0));
                        });
    }

    private void undelete(AdminClient server) throws IOException, InterruptedException {
        var client = new HistoryClient(server);
        var undelete =
                new Undelete(
                        client,
                        client.plan("secret", NAMESPACE, name(), 0),
                        new PrintWriter(Writer.nullWriter()),
                        Duration.ofMinutes(2),
                        // The simulated API stores no Namespaces, so none has a UID.
                        Undelete.RecreatedNamespace.ALLOW);
        if (undelete.preview(ZoneOffset.UTC)) {
            undelete.run();
        } else {
            undelete.requireComplete();
        }
    }

    /**
     * A failed command is repeated. Each server has its own archive, and a new one lacks the
     * deletion.
     */
    @Override
    public void observe() throws IOException, InterruptedException {
        if (open && losses == world.possibleLosses()) {
            for (Machine machine : world.members()) {
                succeeded =
                        succeeded
                                || world.administrator()
                                        .run(
                                                "undelete",
                                                () ->
                                                        undelete(
                                                                world.administrator()
                                                                        .client(machine)));
            }
            String found =
                    succeeded
                            ? Administrator.retry(() ->
                                            world.administrator()
                                                    .client()
                                                    .get(SECRETS + "/" + name(), JsonNode.class))
                                    .path("type")
                                    .asString()
                            : "nothing";
            world.observe(
                    new OperationResult(
                            "the undelete",
                            succeeded,
                            Map.of("deleted", name(), "restored", found)));
        }
        open = false;
    }
}
