package io.trireme.chaos.life.steps;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Command;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.util.Base64;
import java.util.Optional;

/**
 * The revocation of a new user's certificate, which every server must reject in all later rounds.
 */
final class UserRevocation implements Step {
    private final Site site;
    private final Optional<String> needs;
    private volatile String user = "";
    private volatile JsonNode credentials = MissingNode.getInstance();
    private volatile boolean acknowledged;

    UserRevocation(Site site, Optional<String> needs) {
        this.site = site;
        this.needs = needs;
    }

    @Override
    public StepType type() {
        return StepTypes.REVOKE_USER;
    }

    @Override
    public Optional<String> needs() {
        return needs;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        user = "leaver-" + context.now().toMillis();
        String printed =
                site.terminal(context)
                        .read("kubeconfig --output=json --group=system:masters --user=" + user);
        credentials = JsonMapper.shared().readTree(printed).requiredAt("/users/0/user");
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        acknowledged = revoke(site.stepTerminal(context)).code() == 0;
    }

    /** The manual tells an administrator to repeat a revocation that a restore has undone. */
    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        if (!acknowledged || Site.mayLoseWrites(context)) {
            Retries.require(() -> Terminal.requireSuccess(revoke(site.terminal(context))));
        }
        context.revokeCertificate(user, pem("client-certificate-data"), pem("client-key-data"));
    }

    private Command.Exit revoke(Terminal terminal) throws IOException, InterruptedException {
        return terminal.type("certificates revoke --yes --user=" + user);
    }

    private String pem(String field) {
        return new String(
                Base64.getDecoder().decode(credentials.required(field).asString()), UTF_8);
    }
}
