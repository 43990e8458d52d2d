package io.trireme.operations.settings;

import io.trireme.api.text.Sha256;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ConfigSource;
import io.trireme.config.ConfigSource.Loaded;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingValue;
import io.trireme.config.SettingsCopy;
import io.trireme.config.SettingsCopy.Trial;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.stored.SettingFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;

/** One server's copy of the cluster settings, and the values that it runs with. Thread-safe. */
final class OwnSettings {
    private static final Logger log = LoggerFactory.getLogger(OwnSettings.class);

    /** The keys whose files the server reads again by itself. */
    private static final List<String> WATCHED =
            List.of("authentication-config", "authorization-config", ClusterSettings.ARCHIVE_URL);

    private static final int DIGEST_LENGTH = 16;

    private final ConfigSource source;
    private final ServerConfig config;
    private final SettingsTarget target;
    private final CopyFiles files;
    private final ReentrantLock lock = new ReentrantLock();

    // Written under the lock.
    private volatile Optional<SettingsCopy> copy;
    private volatile ClusterSettings running;
    private volatile SortedMap<String, SettingValue> values;
    private final SortedMap<String, SettingValue> undigested;

    /**
     * A valid set of settings on this server.
     *
     * @param live the changed keys that need no restart
     * @param values with digests as their canonical form
     */
    record Checked(List<String> live, SortedMap<String, SettingValue> values) {}

    /** Work that must not overlap with another change of the copy. */
    interface Work {
        void run() throws IOException;
    }

    OwnSettings(Loaded loaded, SettingsTarget target) {
        this.source = loaded.source();
        this.config = loaded.config();
        this.target = target;
        this.files = new CopyFiles(config);
        this.copy = SettingsCopy.find(config);
        this.running = loaded.cluster();
        this.undigested = new TreeMap<>(loaded.values());
        this.values = digested(undigested);
    }

    private static SortedMap<String, SettingValue> digested(SortedMap<String, SettingValue> plain) {
        var digested = new TreeMap<>(plain);
        digested.replaceAll(OwnSettings::digested);
        return digested;
    }

    private static SettingValue digested(String key, SettingValue value) {
        if (value.canonical().isEmpty()) {
            return value;
        }
        String digest;
        try {
            digest = SettingFiles.digest(key, value.canonical());
        } catch (ConfigException e) {
            // The file's reader reports that. Servers that fail alike do not differ.
            digest = Sha256.hex(e.getMessage());
        }
        return value.with(value.text(), digest.substring(0, DIGEST_LENGTH));
    }

    ServerConfig config() {
        return config;
    }

    Optional<SettingsCopy> copy() {
        return copy;
    }

    ClusterSettings committed() {
        return copy.map(SettingsCopy::settings).orElse(ClusterSettings.NONE);
    }

    /** Every key, with a digest as its canonical value. */
    SortedMap<String, SettingValue> values() {
        return values;
    }

    /** The keys for which the server does not run with its copy's value. */
    List<String> awaitingRestart() {
        return copy.flatMap(SettingsCopy::trial).isPresent()
                ? List.of()
                : running.keysDifferingFrom(committed());
    }

    void locked(Work work) throws IOException {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    void digestWatchedFiles() throws IOException {
        locked(() -> digestAgain(WATCHED));
    }

    private void digestAgain(Collection<String> keys) {
        var next = new TreeMap<>(values);
        keys.forEach(key -> next.put(key, digested(key, undigested.get(key))));
        values = next;
    }

    /**
     * Validates settings together with this server's file as it is now. It changes nothing.
     *
     * @throws ConfigException if the server would not start with them
     */
    Checked check(ClusterSettings next, Collection<String> changed) throws IOException {
        Path directory = Files.createTempDirectory("trireme-settings-").toAbsolutePath();
        try {
            files.unseal(next, directory);
            Loaded loaded = source.load(next, directory);
            var obstacle =
                    config.network()
                            .podNetwork()
                            .findObstacleTo(loaded.config().network().podNetwork());
            if (obstacle.isPresent()) {
                throw new ConfigException(obstacle.get());
            }
            target.validate(loaded.config(), next.keysDifferingFrom(committed()));
            var live = new ArrayList<String>();
            for (String key : changed) {
                if (target.canApply(key, loaded.config())) {
                    live.add(key);
                }
            }
            return new Checked(live, digested(loaded.values()));
        } catch (ConfigException e) {
            throw new ConfigException(withOperatorsPaths(e.getMessage(), next, directory), e);
        } finally {
            PrivateFolder.delete(directory);
        }
    }

    private static String withOperatorsPaths(String message, ClusterSettings next, Path directory) {
        String text = message;
        for (var setting : next.entries().entrySet()) {
            Path own = directory.resolve(setting.getValue().change());
            if (ConfigKeys.namesFile(setting.getKey())) {
                text =
                        text.replace(
                                own.resolve(setting.getKey()).toString(),
                                setting.getValue().value());
            }
        }
        return text.replaceAll(Pattern.quote(directory + "/") + "[0-9a-f-]+/", "");
    }

    /** Keeps a change's settings beside the committed ones, without using them. */
    void beginTrial(String change, ClusterSettings next) throws IOException {
        locked(() -> write(committed(), Optional.of(new Trial(change, next, false))));
    }

    /**
     * @throws RejectedException if a key needs a restart on this server
     */
    void applyTrial(String change) throws IOException {
        locked(() -> {
            ClusterSettings next = requireTrial(change).settings();
            write(committed(), Optional.of(new Trial(change, next, true)));
            List<String> left = new ArrayList<>(applyLive(next));
            left.retainAll(next.keysDifferingFrom(committed()));
            if (!left.isEmpty()) {
                throw new RejectedException(
                        "%s cannot change %s without a restart, unlike the server that made the plan; see `trireme config diff`"
                                .formatted(config.name(), left.getFirst()));
            }
        });
    }

    void revertTrial(String change) throws IOException {
        locked(() -> {
            if (findTrial(change).isPresent()) {
                var _ = applyLive(committed());
                write(committed(), Optional.empty());
            }
        });
    }

    private Optional<Trial> findTrial(String change) {
        return copy.flatMap(SettingsCopy::trial).filter(trial -> trial.change().equals(change));
    }

    private Trial requireTrial(String change) {
        return findTrial(change)
                .orElseThrow(() ->
                        new RejectedException(config.name() + " no longer has the new settings"));
    }

    /** Makes the store's settings this server's, and drops any trial. */
    void keep(ClusterSettings stored) throws IOException {
        locked(() -> write(stored, Optional.empty()));
    }

    /** Like {@link #keep}, for a server that has missed a change. */
    void follow(ClusterSettings stored) throws IOException {
        locked(() -> {
            write(stored, Optional.empty());
            var _ = applyLive(stored);
        });
    }

    /** Returns the keys that need a restart. */
    private List<String> applyLive(ClusterSettings next) throws IOException {
        List<String> changed = running.keysDifferingFrom(next);
        if (changed.isEmpty()) {
            return changed;
        }
        Loaded loaded = source.load(next, files.directory());
        var left = new ArrayList<String>();
        for (String key : changed) {
            SettingValue value = loaded.values().get(key);
            if (target.canApply(key, loaded.config())) {
                target.apply(key, loaded.config());
            } else if (hasFiles(key)
                    || !digested(key, value).canonical().equals(values.get(key).canonical())) {
                left.add(key);
                continue;
            }
            var entries = new TreeMap<>(running.entries());
            entries.compute(key, (_, _) -> next.entries().get(key));
            running = new ClusterSettings(entries);
            undigested.put(key, value);
            digestAgain(List.of(key));
            log.atInfo()
                    .addKeyValue("key", key)
                    .addKeyValue("source", value.source())
                    .log("setting applied");
        }
        return left;
    }

    /** The server would go on reading such a key's old files, even if the new ones are equal. */
    static boolean hasFiles(String key) {
        return ConfigKeys.namesFile(key) || key.equals(ClusterSettings.ARCHIVE_URL);
    }

    private void write(ClusterSettings settings, Optional<Trial> trial) throws IOException {
        var next = new SettingsCopy(config.clusterId(), settings, trial);
        files.write(next, running);
        copy = Optional.of(next);
    }
}
