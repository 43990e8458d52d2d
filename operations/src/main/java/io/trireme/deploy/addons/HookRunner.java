package io.trireme.deploy.addons;

import io.trireme.client.ApiClientException;
import io.trireme.deploy.addons.AddonStatus.Finding;
import io.trireme.deploy.addons.AddonStore.Stored;
import io.trireme.deploy.addons.Applier.Target;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/**
 * The part of a pass that works off the {@link HookQueue}. It stores each result before it goes on,
 * and deletes no hook whose result is not stored. As in Helm, hooks are neither repaired nor
 * pruned.
 */
final class HookRunner {
    private static final String RUN = "trireme.io/hook-run";
    private static final String TTL = "ttlSecondsAfterFinished";

    private final AddonSync.Parts parts;
    private final AddonSync pass;
    private final Bundle bundle;
    private Stored<HookQueue> stored;

    HookRunner(AddonSync.Parts parts, AddonSync pass, Bundle bundle, Stored<HookQueue> stored) {
        this.parts = parts;
        this.pass = pass;
        this.bundle = bundle;
        this.stored = stored;
    }

    /** Returns whether the add-on's objects may be changed. */
    boolean runBefore() throws InterruptedException {
        // A pre-install hook may need the kinds of the directory crds.
        if (queue().events().contains(Hook.PRE_INSTALL)
                && !pass.applyFirst(
                        bundle.manifests().stream().filter(RenderedChart::isInCrds).toList(),
                        bundle.namespace())) {
            return false;
        }
        return queue().events().stream().noneMatch(event -> event.startsWith("pre-")) || runEvent();
    }

    void runAfter() throws InterruptedException {
        if (!queue().events().isEmpty()) {
            var _ = runEvent();
        }
    }

    private boolean runEvent() throws InterruptedException {
        List<Hook> hooks = Hook.of(event(), bundle.hooks());
        while (queue().failure().isEmpty() && queue().done() < hooks.size()) {
            if (!attempt(hooks.get(queue().done()), this::run)) {
                return false;
            }
        }
        if (queue().failure().isPresent()) {
            pass.error(queue().failure().get());
            return false;
        }
        for (Hook hook : hooks.reversed()) {
            if (!attempt(hook, this::cleanUp)) {
                return false;
            }
        }
        write(queue().afterEvent());
        return true;
    }

    private interface HookStep {
        /** Returns false if the pass has to wait. */
        boolean take(Hook hook, Target target) throws InterruptedException;
    }

    private boolean attempt(Hook hook, HookStep step) throws InterruptedException {
        pass.requireCurrent();
        Optional<Target> target = pass.findTarget(hook.manifest(), bundle.namespace());
        try {
            return target.isPresent() && step.take(hook, target.get());
        } catch (ApiClientException e) {
            pass.error(finding(target.orElseThrow(), pass.healthAfter(e)));
            return false;
        }
    }

    private boolean run(Hook hook, Target target) throws InterruptedException {
        Optional<JsonNode> found = find(target);
        Health health;
        if (found.filter(this::isOfThisRun).isPresent()) {
            health = health(hook, target, found.get());
        } else if (queue().started()) {
            health = Health.failed("it was deleted before its result was known");
        } else if (found.isPresent() && !makeRoom(hook, target, found.get())) {
            return false;
        } else {
            ObjectNode body = body(target);
            if (hook.isTask() && body.get("spec") instanceof ObjectNode spec) {
                // The Job would be deleted together with its result.
                spec.remove(TTL);
            }
            health = health(hook, target, parts.applier().send(target, body));
        }
        return record(target, health);
    }

    private boolean makeRoom(Hook hook, Target target, JsonNode old) throws InterruptedException {
        Optional<String> holder =
                Ownership.findHolder(
                        target.object(),
                        parts.store().otherStates(parts.ownership().addon()).value());
        if (holder.isPresent()) {
            pass.error(finding(target, Health.failed("it belongs to the add-on " + holder.get())));
            return false;
        }
        if (hook.replaces()) {
            // Two migrations must not run at once.
            parts.client().deleteInForeground(target.resource(), target.object(), old);
            if (find(target).isPresent()) {
                pass.report(finding(target, Health.waiting("the earlier one is being deleted")));
                return false;
            }
        }
        return true;
    }

    private Health health(Hook hook, Target target, JsonNode live) {
        return hook.isTask()
                ? new Causes(parts.reader())
                        .explain(target.object(), live, Health.ofTask(target.object(), live))
                : Health.HEALTHY;
    }

    private boolean record(Target target, Health health) {
        switch (health.phase()) {
            case HEALTHY -> write(queue().afterHook());
            case FAILED ->
                    write(
                            queue().afterFailure(
                                            finding(
                                                    target,
                                                    Health.failed(
                                                            health.message()
                                                                    + Finding.NOT_RETRIED))));
            case PROGRESSING, REMOVING -> {
                if (!queue().started()) {
                    write(queue().afterStart());
                }
                pass.report(finding(target, health));
                return false;
            }
        }
        return true;
    }

    private boolean cleanUp(Hook hook, Target target) throws InterruptedException {
        Optional<JsonNode> live = find(target).filter(this::isOfThisRun);
        ObjectNode body = body(target);
        if (live.isPresent() && hook.isDeletedAfterSuccess()) {
            parts.client().delete(target.resource(), target.object(), live.get());
        } else if (live.isPresent() && hook.isTask() && body.path("spec").hasNonNull(TTL)) {
            // With the uid, this cannot create the Job again.
            body.withObjectProperty("metadata").set("uid", live.get().at("/metadata/uid"));
            var _ = parts.applier().send(target, body);
        }
        return true;
    }

    private ObjectNode body(Target target) {
        ObjectNode body = parts.ownership().mark(target.manifest(), target.object());
        body.withObject("/metadata/annotations").put(RUN, mark());
        return body;
    }

    private boolean isOfThisRun(JsonNode live) {
        return live.at("/metadata/annotations").path(RUN).asString("").equals(mark());
    }

    private String mark() {
        return event() + "/" + queue().run();
    }

    private Optional<JsonNode> find(Target target) throws InterruptedException {
        return parts.client().find(target.resource(), target.object());
    }

    private Finding finding(Target target, Health health) {
        return Finding.of(
                target.manifest(),
                target.object(),
                new Health(health.phase(), event() + " hook: " + health.message()));
    }

    private HookQueue queue() {
        return stored.value();
    }

    private String event() {
        return queue().events().getFirst();
    }

    private void write(HookQueue next) {
        stored =
                new Stored<>(
                        next,
                        parts.store()
                                .writeHooks(
                                        parts.fence(),
                                        parts.ownership().addon(),
                                        new Stored<>(next, stored.revision()))
                                .orElseThrow(AddonSync.OutdatedException::new));
    }
}
