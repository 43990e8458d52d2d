package io.trireme.operations.settings;

import io.trireme.common.io.Durable;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ConfigSource;
import io.trireme.config.SettingValue;
import io.trireme.config.SettingsCopy;
import io.trireme.config.SettingsReport;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.stored.FileSeal;
import io.trireme.config.stored.SettingsStore;
import io.trireme.protection.encryption.Encryption;
import io.trireme.store.Consistency;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Keeps a server's copy equal to the store's settings while no change is in progress. It restarts
 * only a server that has started without a copy; {@code status} names any other that needs it.
 */
public final class SettingsFollower implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SettingsFollower.class);

    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** A joining server should not serve for long without the settings. */
    private static final Duration JOINING_PERIOD = Duration.ofMillis(100);

    /** A proposal precedes its operation by a moment. */
    private static final Duration PROPOSAL_LIFETIME = Duration.ofMinutes(10);

    private final OwnSettings own;
    private final SettingsStore stored;
    private final InstantSource clock;

    /** This file exists until a quorum has confirmed a copy that was taken at a start. */
    private final Path unconfirmed;

    private final BackgroundLoop loop =
            FeatureLoops.of("settings", "cannot follow the cluster settings", PERIOD, this::step);

    // Set before the loop starts, and then owned by it.
    private BooleanSupplier changing = () -> false;
    private Consumer<SettingsAdoptedException> reopen = _ -> {};
    private boolean mayReopen = true;

    public SettingsFollower(
            ConfigSource.Loaded loaded, Store store, SettingsTarget target, InstantSource clock) {
        this.own = new OwnSettings(loaded, target);
        this.stored = new SettingsStore(store);
        this.clock = clock;
        this.unconfirmed =
                own.config().pkiDir().resolve(own.config().name() + "-settings.unconfirmed");
    }

    /**
     * Takes the settings of a restored store, before anything has used the configuration.
     *
     * @throws SettingsAdoptedException if it has
     */
    public void adoptAtStart() {
        try {
            adoptUnconfirmed();
        } catch (IOException | ConfigException | StoreException e) {
            log.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("starting without the cluster settings");
        }
    }

    /** There is no quorum yet, and the store may still replay its log, so they can be outdated. */
    private void adoptUnconfirmed() throws IOException {
        Optional<ClusterSettings> settings = findFirstSettings();
        if (settings.isPresent()) {
            // After a failure, the remedy could restart all servers at once.
            mayReopen = false;
            Durable.write(unconfirmed, "");
            own.keep(settings.get());
            throw adopted(settings.get());
        }
    }

    private void adoptConfirmed() throws IOException {
        if (!mayReopen || (findFirstSettings().isEmpty() && Files.notExists(unconfirmed))) {
            return;
        }
        own.locked(() -> {
            ClusterSettings settings = current();
            mayReopen = false;
            // A change that has reached this server restarts it as needed.
            boolean outdated =
                    own.copy().flatMap(SettingsCopy::trial).isEmpty()
                            && !settings.keysDifferingFrom(own.committed()).isEmpty();
            if (outdated) {
                own.keep(settings);
            }
            Files.deleteIfExists(unconfirmed);
            if (outdated) {
                throw adopted(settings);
            }
        });
    }

    /** The settings in this server's store, if it has no copy yet. */
    private Optional<ClusterSettings> findFirstSettings() {
        return own.copy().isPresent()
                ? Optional.empty()
                : find(Consistency.SERIALIZABLE).filter(one -> !one.entries().isEmpty());
    }

    private static SettingsAdoptedException adopted(ClusterSettings settings) {
        log.atInfo()
                .addKeyValue("keys", settings.entries().keySet())
                .log("cluster settings received; opening the server again");
        return new SettingsAdoptedException();
    }

    /**
     * @param changing whether this server's copy of the store has a change in progress
     */
    public void start(BooleanSupplier changing, Consumer<SettingsAdoptedException> reopen) {
        this.changing = changing;
        this.reopen = reopen;
        loop.start();
    }

    Duration step() throws IOException {
        try {
            adoptConfirmed();
        } catch (SettingsAdoptedException e) {
            reopen.accept(e);
            return PERIOD;
        }
        own.digestWatchedFiles();
        if (!changing.getAsBoolean()) {
            if (differs(find(Consistency.SERIALIZABLE))) {
                followConfirmed();
            }
            if (stored.store().status().role() == StoreStatus.Role.LEADER) {
                tidyStore();
            }
        }
        StoreStatus.Role role = stored.store().status().role();
        boolean joining = role == StoreStatus.Role.STARTING || role == StoreStatus.Role.LISTENER;
        return joining && own.copy().isEmpty() ? JOINING_PERIOD : PERIOD;
    }

    private boolean differs(Optional<ClusterSettings> settings) {
        return own.copy().flatMap(SettingsCopy::trial).isPresent()
                || !settings.orElse(own.committed()).equals(own.committed());
    }

    /** After a restart, this server's store may be behind its copy of the settings. */
    private void followConfirmed() throws IOException {
        own.locked(() -> {
            var _ = find(Consistency.LINEARIZABLE);
            // The next step adopts the first settings, which may need a restart.
            if (!changing.getAsBoolean() && (!mayReopen || findFirstSettings().isEmpty())) {
                own.follow(current());
            }
        });
    }

    private void tidyStore() throws IOException {
        for (String change : stored.proposedBefore(clock.instant().minus(PROPOSAL_LIFETIME))) {
            var _ = find(Consistency.LINEARIZABLE);
            if (!changing.getAsBoolean()) {
                stored.discard(change);
            }
        }
        Optional<SettingsStore.Version> version = stored.find(Consistency.SERIALIZABLE);
        if (version.isPresent()) {
            ClusterSettings before = version.get().stored().settings();
            ClusterSettings after =
                    new FileSeal(own.config().pkiDir()).reseal(before, this::isSharedKey);
            if (!after.equals(before)) {
                stored.replace(version.get(), after);
            }
        }
    }

    boolean isSharedKey(String id) {
        return Encryption.isOnAllServers(stored.store(), own.config().clusterId(), id);
    }

    private Optional<ClusterSettings> find(Consistency consistency) {
        return stored.find(consistency).map(version -> version.stored().settings());
    }

    /** The cluster settings. The copy stands in if a client of the etcd API has deleted them. */
    ClusterSettings current() {
        return find(Consistency.LINEARIZABLE).orElse(own.committed());
    }

    OwnSettings own() {
        return own;
    }

    SettingsStore stored() {
        return stored;
    }

    public SettingsReport report() {
        var configured = new TreeMap<>(own.values());
        configured
                .entrySet()
                .removeIf(one ->
                        one.getValue().source().equals(SettingValue.DEFAULT)
                                && !ConfigKeys.ADDED_SETTINGS.contains(one.getKey()));
        List<String> waiting = own.awaitingRestart();
        return new SettingsReport(
                configured,
                !loop.problem().isEmpty() || waiting.isEmpty()
                        ? loop.problem()
                        : "it needs a restart for " + String.join(", ", waiting));
    }

    @Override
    public void close() {
        loop.close();
    }
}
