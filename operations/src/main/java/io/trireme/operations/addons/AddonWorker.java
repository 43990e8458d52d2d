package io.trireme.operations.addons;

import com.google.common.base.Stopwatch;

import io.trireme.api.text.Sha256;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.config.ConfigException;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.AddonStore.Spec;
import io.trireme.operations.addons.AddonSync.OutdatedException;
import io.trireme.operations.addons.Change.Action;
import io.trireme.store.Revision;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The thread that repeats {@link AddonSync} for one add-on, during one term of the leader. */
final class AddonWorker implements ManifestBudget.Holder {
    private static final Logger log = LoggerFactory.getLogger(AddonWorker.class);

    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    /** The longest pause while objects only need time. */
    private static final Duration PAUSE_WAITING = Duration.ofSeconds(2);

    private final String name;
    private final AddonSync.Parts parts;
    private final ManifestBudget budget;
    private final BackgroundLoop loop;
    private volatile Spec latest;
    private Optional<Bundle> bundle = Optional.empty();
    private RenderedChart release = new RenderedChart("");
    private String version = "";
    private final Stopwatch failing = Stopwatch.createUnstarted();
    private Duration pause = PAUSE_MIN;

    AddonWorker(AddonSync.Parts parts, ManifestBudget budget, Spec spec) {
        this.budget = budget;
        this.name = parts.ownership().addon();
        this.parts = parts;
        this.latest = spec;
        Step step = () -> budget.run(this, this::attempt);
        this.loop = FeatureLoops.of("addon-" + name, "cannot sync the add-on", PAUSE_WAITING, step);
    }

    void start() {
        loop.start();
    }

    /** Begins a pass at once if the spec has changed. */
    void offer(Spec spec) {
        if (!spec.equals(latest)) {
            latest = spec;
            loop.wake();
        }
    }

    /** The thread may outlast this: the fence rejects its writes once another has taken over. */
    void stop() {
        loop.close();
        budget.release(this);
    }

    @Override
    public boolean mustUnpack() {
        return !latest.version().equals(version) || (bundle.isEmpty() && !latest.removes());
    }

    @Override
    public long unpackedBytes() {
        // A release takes its text, and as much again for its objects.
        return bundle.map(Bundle::sizeBytes).orElse(0L) + 2L * release.text().length();
    }

    @Override
    public void dropUnpacked() {
        bundle = Optional.empty();
        release = new RenderedChart("");
    }

    private Duration attempt() throws InterruptedException {
        try {
            return sync(latest);
        } catch (OutdatedException _) {
            return PAUSE_MIN;
        }
    }

    /** Returns the pause before the next pass. */
    private Duration sync(Spec spec) throws InterruptedException {
        if (!spec.version().equals(version)) {
            version = spec.version();
            bundle = Optional.empty();
            failing.reset();
            pause = PAUSE_MIN;
            parts.client().forgetKinds();
        }
        var pass = new AddonSync(parts, spec, () -> !spec.equals(latest), failing.elapsed());
        try {
            if (!spec.removes()) {
                apply(pass, spec);
            } else if (spec.action() == Action.REMOVE && !awaitsHook(pass, spec)) {
                pass.prune();
            }
        } catch (ConfigException e) {
            pass.report(Health.failed(e.getMessage()));
        }
        if (spec.removes() && pass.phase() == Phase.HEALTHY) {
            erase(spec);
            return PAUSE_MAX;
        }
        if (pass.record()) {
            log.atInfo()
                    .addKeyValue("addon", name)
                    .addKeyValue("phase", pass.phase())
                    .log("add-on changed");
        }
        if (!pass.hasErrors()) {
            failing.reset();
        } else if (!failing.isRunning()) {
            failing.start();
        }
        if (pass.phase() == Phase.HEALTHY) {
            pause = PAUSE_MIN;
            return PAUSE_MAX;
        }
        parts.client().forgetKinds();
        Duration limit = pass.hasErrors() ? PAUSE_MAX : PAUSE_WAITING;
        pause = Collections.min(List.of(pause.plus(pause.dividedBy(2)), limit));
        return pause;
    }

    private void apply(AddonSync pass, Spec spec) throws InterruptedException {
        Bundle current = bundle(spec);
        List<Manifest> manifests = current.select(parts.served());
        if (!awaitsHook(pass, spec) && pass.apply(manifests, current.namespace())) {
            if (spec.isRelease()) {
                observe(pass, spec.releaseNamespace());
            } else {
                pass.prune();
            }
        }
        current.findMissingKinds(parts.served())
                .ifPresent(text -> pass.report(new Health(Phase.HEALTHY, text)));
    }

    private void observe(AddonSync pass, String namespace) throws InterruptedException {
        var found = HelmRelease.findLatest(parts.client(), namespace, name, HelmRelease.CURRENT);
        String text = found.map(HelmRelease::manifest).orElse("");
        if (!text.equals(release.text())) {
            release = new RenderedChart(text);
        }
        pass.observe(found, release.manifests());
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
            if (bundle(spec).hooks().stream().anyMatch(one -> Hook.of(one).runsAt(event))) {
                String cause =
                        " hook: it has not finished; repeat the command, so that Helm runs it";
                pass.report(Health.failed(event + cause));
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
