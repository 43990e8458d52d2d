package io.trireme.deploy.addons;

import io.trireme.deploy.addons.AddonStatus.Finding;

import java.util.List;
import java.util.Optional;

/**
 * The hooks that remain to be run. Only a command adds to it, so neither a repair, a new leader nor
 * a lost key runs a hook again.
 *
 * @param version of the spec that it was stored with
 * @param run marks the objects of these hooks, to tell them from those of an earlier command
 * @param events that are not finished, in order
 * @param done the number of finished hooks of the first event
 * @param started whether the next hook was seen running
 * @param failure stops the queue until the next command
 */
record HookQueue(
        String version,
        String run,
        List<String> events,
        int done,
        boolean started,
        Optional<Finding> failure) {
    static final HookQueue NONE = of("", List.of());

    static HookQueue of(String version, List<String> events) {
        return new HookQueue(version, version, events, 0, false, Optional.empty());
    }

    /** The queue for new manifests. An installation's event stays due until it has succeeded. */
    HookQueue planUpdate(String next) {
        return of(
                next,
                List.of(
                        events.contains(Hook.PRE_INSTALL) ? Hook.PRE_INSTALL : Hook.PRE_UPGRADE,
                        events.contains(Hook.POST_INSTALL)
                                ? Hook.POST_INSTALL
                                : Hook.POST_UPGRADE));
    }

    /** The queue for a repeated command. Only a failed event begins again. */
    HookQueue planRepeat(String next) {
        return failure.isPresent()
                ? of(next, events)
                : new HookQueue(next, run, events, done, started, failure);
    }

    HookQueue afterStart() {
        return new HookQueue(version, run, events, done, true, failure);
    }

    HookQueue afterHook() {
        return new HookQueue(version, run, events, done + 1, false, failure);
    }

    HookQueue afterEvent() {
        return new HookQueue(version, run, events.subList(1, events.size()), 0, false, failure);
    }

    HookQueue afterFailure(Finding finding) {
        return new HookQueue(version, run, events, done, started, Optional.of(finding));
    }
}
