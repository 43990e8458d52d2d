package io.trireme.chaos.life.steps;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Command;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** The return of a Secret to the version before a change. */
final class ChangeRevert implements Step {
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";

    private final Site site;
    private final Optional<String> needs;
    private volatile String name = "";
    private volatile String revision = "";
    private volatile boolean acknowledged;

    ChangeRevert(Site site, Optional<String> needs) {
        this.site = site;
        this.needs = needs;
    }

    @Override
    public StepType type() {
        return StepTypes.REVERT_CHANGE;
    }

    @Override
    public Optional<String> needs() {
        return needs;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        name = "changed-" + context.now().toMillis();
        Retries.require(() -> site.api().send("POST", SECRETS, secret("good"), 409));
        Retries.require(() -> revision = read().at("/metadata/resourceVersion").asString());
        Retries.require(() -> site.api().send("PUT", SECRETS + "/" + name, secret("bad")));
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        acknowledged = revert(site.stepTerminal(context)).code() == 0;
    }

    /** A cluster that has gone back begins a new archive, which need not have the version. */
    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        if (Site.mayLoseWrites(context)) {
            return;
        }
        if (!acknowledged) {
            Retries.require(() -> Terminal.requireSuccess(revert(site.terminal(context))));
        }
        Retries.require(
                Duration.ofSeconds(20),
                () -> {
                    String value =
                            new String(
                                    Base64.getDecoder()
                                            .decode(read().at("/data/value").asString("")),
                                    UTF_8);
                    Retries.expect(
                            value.equals("good"), "the Secret " + name + " has the value " + value);
                });
    }

    /** It names the revision, so that a command that is typed twice does not revert the revert. */
    private Command.Exit revert(Terminal terminal) throws IOException, InterruptedException {
        return terminal.type("revert --yes --revision=" + revision + " secret " + name);
    }

    private Map<String, ?> secret(String value) {
        return Map.of("metadata", Map.of("name", name), "stringData", Map.of("value", value));
    }

    private JsonNode read() throws IOException, InterruptedException {
        return site.api().get(SECRETS + "/" + name);
    }
}
