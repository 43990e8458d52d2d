package io.trireme.chaos.life.steps;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Command;

import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;

/** The return of a deleted namespace with its Secret. */
final class Undelete implements Step {
    private final Site site;
    private volatile String namespace = "";
    private volatile boolean acknowledged;

    Undelete(Site site) {
        this.site = site;
    }

    @Override
    public StepType type() {
        return StepTypes.UNDELETE;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        namespace = "deleted-" + context.now().toMillis();
        site.api().createNamespace(namespace);
        Retries.require(() ->
                site.api()
                        .send(
                                "POST",
                                path() + "/secrets",
                                Map.of(
                                        "metadata",
                                        Map.of("name", "precious"),
                                        "stringData",
                                        Map.of("value", namespace)),
                                409));
        Retries.require(() -> site.api().send("DELETE", path(), Map.of(), 404, 409));
        Retries.require(() ->
                Retries.expect(
                        !site.api().names("/api/v1/namespaces").contains(namespace),
                        namespace + " is not deleted"));
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        acknowledged = undelete(site.stepTerminal(context)).code() == 0;
    }

    /** A cluster that has gone back begins a new archive, which need not have the deletion. */
    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        if (Site.mayLoseWrites(context)) {
            return;
        }
        if (!acknowledged) {
            Terminal.requireSuccess(undelete(site.terminal(context)));
        }
        Retries.require(
                Duration.ofSeconds(20),
                () -> {
                    String value =
                            site.api()
                                    .get(path() + "/secrets/precious")
                                    .at("/data/value")
                                    .asString("");
                    Retries.expect(
                            new String(Base64.getDecoder().decode(value), UTF_8).equals(namespace),
                            "the Secret in " + namespace + " came back with another value");
                });
    }

    private Command.Exit undelete(Terminal terminal) throws IOException, InterruptedException {
        return terminal.type("undelete --yes --timeout=30s namespace " + namespace);
    }

    private String path() {
        return "/api/v1/namespaces/" + namespace;
    }
}
