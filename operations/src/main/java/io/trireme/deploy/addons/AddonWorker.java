package io.trireme.deploy.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.text.Sha256;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.AddonStore.Spec;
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
final class AddonWorker implements ManifestBudget.Holder {
    private static final Logger log = LoggerFactory.getLogger(AddonWorker.class);

    private static final Duration PAUSE_MIN = Duration.ofMillis(250);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    /** The longest pause while objects only need time. */
    private static final Duration PAUSE_WAITING = Duration.ofSeconds(2);

    private final String name;
    private final AddonSync.Parts parts;
    private final Predicate<GroupVersionKind> served;
    private final ManifestBudget budget;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile Spec latest;
    private volatile boolean stopped;
    private Optional<Bundle> bundle = Optional.empty();
    private ReleaseObserver release = new ReleaseObserver();
    private boolean dropped;
    private String version = "";
    private boolean failing;
    private long failingSinceNanos;
    private Duration pause = PAUSE_MIN;
    private Phase logged = Phase.PROGRESSING;

    AddonWorker(
            AddonSync.Parts parts,
            Predicate<GroupVersionKind> served,
            ManifestBudget budget,
            Spec spec) {
        this.budget = budget;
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
                var _ =
                        wakeUps.tryAcquire(
                                budget.run(this, this::attempt).toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            // Stopped.
        } finally {
            budget.release(this);
        }
    }

    @Override
    public boolean mustUnpack() {
        return dropped || !latest.version().equals(version);
    }

    @Override
    public long unpackedBytes() {
        return bundle.map(Bundle::sizeBytes).orElse(0L) + release.sizeBytes();
    }

    @Override
    public void dropUnpacked() {
        bundle = Optional.empty();
        release = new ReleaseObserver();
        dropped = true;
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
            } else if (spec.action() == Action.REMOVE && !awaitsHook(pass, spec)) {
                pass.prune(spec);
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
        if (!awaitsHook(pass, spec) && pass.apply(current.select(served), current.namespace())) {
            if (spec.isRelease()) {
                release.sync(parts, pass, spec);
            } else {
                pass.prune(spec);
            }
        }
        current.findMissingKinds(served)
                .ifPresent(
                        text ->
                                pass.report(
                                        AddonStatus.Finding.of(
                                                "", new Health(Phase.HEALTHY, text))));
    }

    /**
     * Reports the hooks that release 0.4.0 left unfinished, and returns whether one of them has to
     * run before the objects change.
     */
    private boolean awaitsHook(AddonSync pass, Spec spec) {
        if (spec.digest().isEmpty() || bundle(spec).hooks().isEmpty()) {
            return false;
        }
        for (String event : parts.store().unfinishedEvents(name, spec)) {
            if (!Hook.of(List.of(event), bundle(spec).hooks()).isEmpty()) {
                pass.fail(
                        event
                                + " hook: it has not finished; repeat the command, so that Helm runs it");
                return event.startsWith("pre-");
            }
        }
        // A newer spec deletes the queue, and this one must not be applied for that reason.
        var _ = requireStored(spec);
        return false;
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
            dropped = false;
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
