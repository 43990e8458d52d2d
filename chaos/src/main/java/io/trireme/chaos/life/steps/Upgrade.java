package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.LocalMachine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** An upgrade to the build under test, or one that is aborted once a server runs that build. */
record Upgrade(Site site, StepType type, LifeCluster.Options options) implements Step {
    /**
     * The checks of a node are left out, because the nodes share their processors with all servers.
     */
    private static final String APPLY = "upgrade apply --skip-check";

    @Override
    public Optional<String> needs() {
        return options.upgradeFrom().isPresent() ? Optional.empty() : Optional.of("--upgrade-from");
    }

    /**
     * Copying the package takes longer than most faults last, so most upgrades get a head start.
     */
    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        if (hasHeadStart(context) && !isInstalled()) {
            var operations = new Operations(site, site.terminal(context));
            Retries.require(() -> Terminal.requireSuccess(operations.start(APPLY, build())));
            operations.follow(_ -> runsNewBuild());
        }
    }

    private boolean hasHeadStart(StepContext context) {
        // The other steps' preparations need a cluster at rest.
        return Collections.disjoint(
                        context.round().types(),
                        List.of(
                                StepTypes.COMMAND_INTERRUPTED,
                                StepTypes.COMMAND_TWICE,
                                StepTypes.DISK_DAMAGED,
                                StepTypes.DISK_MISSING,
                                StepTypes.QUOTA_FULL,
                                StepTypes.REVERT,
                                StepTypes.CLONE))
                && context.planned().choose(List.of(true, true, false));
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        if (isInstalled()) {
            context.log("the build is installed already");
            return;
        }
        var operations = Operations.ofStep(site, context);
        if (!hasHeadStart(context)) {
            operations.start(APPLY, build());
        } else if (type.equals(StepTypes.UPGRADE)) {
            context.begin();
        }
        if (type.equals(StepTypes.UPGRADE_ABORT)) {
            if (!abort(operations)) {
                site.repeats().add(() -> repeatAbort(context));
            }
        }
        operations.follow(_ -> false);
    }

    /** Returns false if there was no upgrade to abort, or the command failed. */
    private boolean abort(Operations operations) throws IOException, InterruptedException {
        StepContext context = operations.terminal().context();
        var aborted = new AtomicBoolean();
        operations.follow(_ -> runsNewBuild());
        Retries.attempt(
                context,
                Duration.ofMinutes(1),
                () -> {
                    if (site.api().findActiveOperation().isPresent()) {
                        operations.terminal().require("operation abort");
                        aborted.set(true);
                    }
                });
        if (aborted.get()) {
            site.deferred()
                    .add(() ->
                            Retries.expect(
                                    Site.mayLoseWrites(context) || !runsNewBuild(),
                                    "the abort has left the builds " + builds()));
        }
        return aborted.get();
    }

    private void repeatAbort(StepContext context) throws IOException, InterruptedException {
        if (!isInstalled()) {
            var operations = new Operations(site, site.terminal(context));
            Retries.require(() -> Terminal.requireSuccess(operations.start(APPLY, build())));
            Retries.expect(
                    abort(operations) || isInstalled(),
                    "an upgrade without faults was not aborted");
            operations.follow(_ -> false);
        }
    }

    /**
     * The rest of the life is planned for the new build, so an upgrade that was undone is repeated.
     */
    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        context.observe(new OperationResult(type.name(), true, builds()));
        if (type.equals(StepTypes.UPGRADE) && !runsNewBuild()) {
            new Operations(site, site.terminal(context)).complete(APPLY, build());
        }
    }

    /** An abort may have come too late. */
    private boolean isInstalled() throws IOException {
        return site.cluster().launcher().script().startsWith(site.cluster().directory());
    }

    private String build() {
        return options.launcher().script().getParent().toString();
    }

    /** An upgrade copies its build into the cluster's directory. */
    private boolean runsNewBuild() {
        return builds().values().stream()
                .anyMatch(build -> Path.of(build).startsWith(site.cluster().directory()));
    }

    private Map<String, String> builds() {
        return site.cluster().servers().stream()
                .collect(
                        Collectors.toMap(
                                LocalMachine::name,
                                machine -> machine.server().findBuild().orElse("none")));
    }
}
