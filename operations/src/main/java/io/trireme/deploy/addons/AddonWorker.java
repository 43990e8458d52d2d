package io.trireme.deploy.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.text.Sha256;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.AddonStore.Spec;
import io.trireme.deploy.addons.AddonStore.Stored;
import io.trireme.deploy.addons.AddonSync.OutdatedException;
import io.trireme.deploy.addons.Change.Action;
import io.trireme.deploy.config.ConfigException;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The thread that repeats {@link AddonSync} for one add-on, during one term of the leader. */
final class AddonWorker {
    private static final Logger log = LoggerFactory.getLogger(AddonWorker.class);

    private static final Duration PAUSE_MIN = Duration.ofMillis(250);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    /** The longest pause while objects only need time. */
    private static final Duration PAUSE_WAITING = Duration.ofSeconds(2);

    private static final Stored<HookQueue> NO_HOOKS = new Stored<>(HookQueue.NONE, Revision.ZERO);

    private final String name;
    private final AddonSync.Parts parts;
    private final Predicate<GroupVersionKind> served;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile Spec latest;
    private volatile boolean stopped;
    private Optional<Bundle> bundle = Optional.empty();
    private String version = "";
    private boolean failing;
    private long failingSinceNanos;
    private Duration pause = PAUSE_MIN;
    private Phase logged = Phase.PROGRESSING;

    AddonWorker(AddonSync.Parts parts, Predicate<GroupVersionKind> served, Spec spec) {
        this.name = parts.ownership().addon();
        this.parts = parts;
        this.served = served;
        this.latest = spec;
        this.thread = Thread.ofVirtual().name("addon-" + name).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Begins a pass at once if the spec has changed. */
    void offer(Spec spec) {
        if (!spec.equals(latest)) {
            latest = spec;
            wakeUps.release();
        }
    }

    /** Does not wait for the thread: the fence rejects its writes once another has taken over. */
    void stop() {
        stopped = true;
        thread.interrupt();
    }

    private void run() {
        try {
            while (!stopped) {
                var _ = wakeUps.tryAcquire(attempt().toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            // Stopped.
        }
    }

    private Duration attempt() throws InterruptedException {
        try {
            return sync(latest);
        } catch (OutdatedException _) {
            return PAUSE_MIN;
        } catch (StoreException.Unavailable | StoreException.OutcomeUnknown e) {
            // Other parts report a lost quorum.
            log.atDebug().addKeyValue("addon", name).setCause(e).log("cannot sync the add-on");
            return Duration.ofSeconds(1);
        } catch (RuntimeException e) {
            if (!stopped) {
                log.atWarn().addKeyValue("addon", name).setCause(e).log("cannot sync the add-on");
            }
            return PAUSE_MAX;
        }
    }

    /** Returns the pause before the next pass. */
    private Duration sync(Spec spec) throws InterruptedException {
        if (!spec.version().equals(version)) {
            version = spec.version();
            bundle = Optional.empty();
            failing = false;
            pause = PAUSE_MIN;
            parts.client().forgetKinds();
        }
        Duration failingFor =
                failing ? Duration.ofNanos(System.nanoTime() - failingSinceNanos) : Duration.ZERO;
        var pass = new AddonSync(parts, () -> stopped || !spec.equals(latest), failingFor);
        try {
            if (!spec.removes()) {
                apply(pass, spec);
            } else if (spec.action() == Action.REMOVE) {
                remove(pass, spec);
            }
        } catch (ConfigException e) {
            pass.fail(e.getMessage());
        }
        if (spec.removes() && pass.phase() == Phase.HEALTHY) {
            erase(spec);
            return PAUSE_MAX;
        }
        boolean changed = pass.record(version);
        if (!failing) {
            failingSinceNanos = System.nanoTime();
        }
        failing = pass.hasErrors();
        if (changed && pass.phase() != logged) {
            logged = pass.phase();
            log.atInfo()
                    .addKeyValue("addon", name)
                    .addKeyValue("phase", logged)
                    .log("add-on changed");
        }
        if (pass.phase() == Phase.HEALTHY) {
            pause = PAUSE_MIN;
            return PAUSE_MAX;
        }
        parts.client().forgetKinds();
        Duration limit = failing ? PAUSE_MAX : PAUSE_WAITING;
        pause = Collections.min(List.of(pause.plus(pause.dividedBy(2)), limit));
        return pause;
    }

    private void apply(AddonSync pass, Spec spec) throws InterruptedException {
        Bundle current = bundle(spec);
        var hooks =
                new HookRunner(
                        parts, pass, current, current.chart().isPresent() ? hooks(spec) : NO_HOOKS);
        if (hooks.runBefore() && pass.apply(current.select(served), current.namespace())) {
            pass.spare(current);
            pass.prune(spec.deleteData());
            // As in Helm, these do not wait for the workloads, which may be waiting for them.
            if (!pass.hasErrors()) {
                hooks.runAfter();
            }
        }
        current.findMissingKinds(served)
                .ifPresent(
                        text ->
                                pass.report(
                                        AddonStatus.Finding.of(
                                                "", new Health(Phase.HEALTHY, text))));
    }

    private void remove(AddonSync pass, Spec spec) throws InterruptedException {
        Stored<HookQueue> queue = spec.digest().isEmpty() ? NO_HOOKS : hooks(spec);
        if (queue.value().events().isEmpty()) {
            pass.prune(spec.deleteData());
            return;
        }
        var hooks = new HookRunner(parts, pass, bundle(spec), queue);
        if (hooks.runBefore()) {
            pass.prune(spec.deleteData());
            if (pass.phase() == Phase.HEALTHY) {
                hooks.runAfter();
            }
        }
    }

    private Stored<HookQueue> hooks(Spec spec) {
        Stored<HookQueue> queue = parts.store().hooks(name, spec.version());
        // Without its queue, a replaced spec would be applied although its hook has failed.
        if (queue.value().equals(HookQueue.NONE)) {
            var _ = requireStored(spec);
        }
        return queue;
    }

    private Revision requireStored(Spec spec) {
        return parts.store()
                .findSpec(name)
                .filter(one -> one.value().equals(spec))
                .orElseThrow(OutdatedException::new)
                .revision();
    }

    private Bundle bundle(Spec spec) {
        if (bundle.isEmpty()) {
            String packed = parts.store().manifests(name);
            if (!spec.equals(Spec.UNREADABLE) && !Sha256.hex(packed).equals(spec.digest())) {
                throw new OutdatedException();
            }
            bundle = Optional.of(Bundle.unpack(packed));
        }
        return bundle.get();
    }

    private void erase(Spec spec) {
        if (!parts.store().erase(parts.fence(), name, requireStored(spec))) {
            throw new OutdatedException();
        }
        log.atInfo().addKeyValue("addon", name).log("add-on removed");
    }
}
