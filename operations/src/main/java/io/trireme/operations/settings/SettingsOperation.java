package io.trireme.operations.settings;

import io.trireme.config.ClusterSettings;
import io.trireme.config.ClusterSettings.Entry;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.SettingValue;
import io.trireme.config.SettingsReport;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.stored.FileSeal;
import io.trireme.config.stored.SettingFiles;
import io.trireme.config.stored.SettingsStore;
import io.trireme.operations.Action;
import io.trireme.operations.ClusterState;
import io.trireme.operations.OperationKind;
import io.trireme.operations.Plan;
import io.trireme.operations.TaskFailedException;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Plans a change of cluster settings, and runs the tasks that need no restart. */
public record SettingsOperation(SettingsFollower follower, Reports reports, InstantSource clock)
        implements OperationKind {
    /** Polls the servers. */
    public interface Reports {
        SortedMap<String, Optional<SettingsReport>> poll() throws InterruptedException;
    }

    private interface ChangeAction {
        void run(String change) throws IOException;
    }

    @Override
    public String name() {
        return SettingsChange.KIND;
    }

    @Override
    public Plan plan(Map<String, String> parameters, ClusterState cluster)
            throws IOException, InterruptedException {
        SettingsChange change = SettingsChange.of(parameters);
        var view = new SettingsView(follower.own().values(), reports.poll());
        requireEffect(change, view);
        ClusterSettings before = follower.current();
        ClusterSettings after = after(before, change);
        List<String> keys = after.keysDifferingFrom(before);
        var notes = new ArrayList<String>();
        for (String key : change.unset()) {
            if (!keys.contains(key)) {
                notes.add(
                        "%s is not set for the cluster; it is %s."
                                .formatted(key, view.describe(key)));
            }
        }
        boolean live = true;
        if (!keys.isEmpty()) {
            OwnSettings.Checked checked = follower.own().check(after, keys);
            for (String key : keys) {
                live &=
                        checked.live().contains(key)
                                || (change.set().containsKey(key)
                                        && !OwnSettings.hasFiles(key)
                                        && view.isEverywhere(key, checked.values().get(key)));
                notes.add(
                        "%s is %s, and becomes %s."
                                .formatted(key, view.describe(key), becomes(key, after, view)));
                if (key.equals("node-fence") && becomes(key, after, view).startsWith("watchdog")) {
                    notes.add(
                            "A node that loses the control plane then resets its machine, with any server on it, unless it unmounts its fenced pods' volumes in time.");
                }
            }
        }
        return new SettingsPlan(change.id(), keys, live, List.copyOf(view.reports().keySet()))
                .with(notes);
    }

    private static String becomes(String key, ClusterSettings after, SettingsView view) {
        return after.find(key)
                .map(entry ->
                        (ConfigKeys.namesFile(key) ? "a copy of " : "")
                                + SettingsView.shown(entry.value()))
                .orElseGet(() -> view.describeWithoutClusterSetting(key));
    }

    private static void requireEffect(SettingsChange change, SettingsView view) {
        for (String server : view.reports().keySet()) {
            if (view.reports().get(server).isEmpty()) {
                throw new RejectedException(
                        server
                                + " is down or is starting; a change of settings needs every server");
            }
            for (String key : change.set().keySet()) {
                if (!view.knows(server, key)) {
                    throw new RejectedException(
                            "%s runs a release that would ignore %s; upgrade all servers first"
                                    .formatted(server, key));
                }
                if (view.value(server, key).source().equals(SettingValue.COMMAND_LINE)) {
                    throw new RejectedException(
                            "%s has --%s on its command line, which overrides a cluster setting; remove it there first"
                                    .formatted(server, key));
                }
            }
        }
    }

    /** A key that has the value and the files already keeps its entry. */
    private ClusterSettings after(ClusterSettings before, SettingsChange change)
            throws IOException {
        var seal = new FileSeal(follower.own().config().pkiDir());
        var entries = new TreeMap<>(before.entries());
        change.unset().forEach(entries::remove);
        for (var setting : change.set().entrySet()) {
            String key = setting.getKey();
            SettingsChange.Value value = setting.getValue();
            Entry old = entries.get(key);
            boolean same =
                    old != null
                            && (ConfigKeys.namesFile(key) || old.value().equals(value.text()))
                            && (old.files().isEmpty()
                                    || seal.find(key, old.files().get())
                                            .equals(Optional.of(value.files())));
            if (!same) {
                var files = seal.seal(key, value.files(), follower::isSharedKey);
                entries.put(key, new Entry(change.id(), value.text(), files));
            }
        }
        long base64 =
                entries.values().stream()
                        .flatMap(entry -> entry.files().stream())
                        .mapToLong(files -> files.base64().length())
                        .sum();
        if (base64 / 4 * 3 > SettingFiles.BYTES_MAX) {
            throw SettingsChange.tooLarge();
        }
        return new ClusterSettings(entries);
    }

    @Override
    public void prepare(Map<String, String> parameters, Plan plan) throws IOException {
        SettingsChange change = SettingsChange.of(parameters);
        follower.stored()
                .propose(
                        new SettingsStore.Stored(
                                change.id(), clock.instant(), after(follower.current(), change)));
    }

    @Override
    public Map<String, Action> actions() {
        OwnSettings own = follower.own();
        return Map.of(
                SettingsPlan.CHECK, action(this::check),
                SettingsPlan.APPLY, action(own::applyTrial),
                SettingsPlan.REVERT, action(own::revertTrial),
                SettingsPlan.COMMIT, action(this::commit),
                SettingsPlan.KEEP, action(_ -> own.keep(follower.current())));
    }

    private static Action action(ChangeAction work) {
        return attempt -> {
            try {
                work.run(attempt.argument(SettingsPlan.CHANGE));
            } catch (RejectedException | ConfigException e) {
                throw new TaskFailedException(e.getMessage(), e);
            } catch (FileSystemException e) {
                throw new TaskFailedException("the server cannot write the settings: " + e, e);
            }
        };
    }

    private void check(String change) throws IOException {
        ClusterSettings next =
                follower.stored()
                        .findProposed(change)
                        .orElseThrow(SettingsOperation::gone)
                        .stored()
                        .settings();
        var _ = follower.own().check(next, List.of());
        follower.own().beginTrial(change, next);
    }

    private void commit(String change) {
        if (!follower.stored().commit(change)) {
            throw gone();
        }
    }

    private static RejectedException gone() {
        return new RejectedException("the store no longer has the new settings");
    }
}
