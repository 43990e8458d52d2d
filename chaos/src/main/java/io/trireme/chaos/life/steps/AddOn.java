package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A new version of an add-on, or its removal. Its objects must end up as the last command says. */
final class AddOn implements Step {
    private static final String NAME = "life";

    private final Site site;
    private volatile List<String> objects = List.of();
    private volatile boolean acknowledged;

    AddOn(Site site) {
        this.site = site;
    }

    @Override
    public StepType type() {
        return StepTypes.ADD_ON;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        String name = "version-" + context.planned().variant();
        objects =
                !objects.isEmpty() && context.planned().choose(List.of(false, false, true))
                        ? List.of()
                        : List.of("common", name);
        Files.writeString(
                file(),
                objects.stream()
                        .map(object ->
                                "{apiVersion: v1, kind: Secret, metadata: {name: %s}, stringData: {version: %s}}\n"
                                        .formatted(object, name))
                        .collect(Collectors.joining("---\n")));
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        acknowledged = apply(site.stepTerminal(context));
    }

    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        if (!acknowledged || Site.mayLoseWrites(context)) {
            apply(site.terminal(context));
        }
        Retries.require(() -> {
            List<String> found =
                    site.api()
                            .names(
                                    "/api/v1/namespaces/default/secrets?labelSelector=trireme.io/addon%3D"
                                            + NAME);
            Retries.expect(
                    found.equals(objects),
                    "the add-on has the objects " + found + " instead of " + objects);
        });
    }

    private boolean apply(Terminal terminal) throws IOException, InterruptedException {
        return (objects.isEmpty()
                                ? terminal.type("addon remove --yes --wait=30s " + NAME)
                                : terminal.type("addon add --yes --wait=30s", file().toString()))
                        .code()
                == 0;
    }

    private Path file() {
        return site.cluster().file(NAME + ".yaml");
    }
}
