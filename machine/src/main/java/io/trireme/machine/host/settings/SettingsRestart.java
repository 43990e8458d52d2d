package io.trireme.machine.host.settings;

import io.trireme.common.io.Durable;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.SettingsCopy;
import io.trireme.config.admin.AdminClient;
import io.trireme.machine.host.Host;
import io.trireme.machine.host.HostExtension;
import io.trireme.operations.Action;
import io.trireme.operations.Attempt;
import io.trireme.operations.OperationsClient;
import io.trireme.operations.Restarts;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.settings.SettingsChange;
import io.trireme.operations.settings.SettingsPlan;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/**
 * Restarts a server with or without a change's settings. The server has stored them itself; this
 * process, which may be root, only sets and removes the {@link SettingsCopy#trialLink}.
 */
public final class SettingsRestart implements HostExtension {
    private static final Logger log = LoggerFactory.getLogger(SettingsRestart.class);

    // The contents of the state file, which exists while the server may run with a trial.
    private static final String STARTING = "starting";
    private static final String STARTED = "started";

    private final Host host;
    private final OperationsClient operations;

    public SettingsRestart(Host host) {
        this.host = host;
        this.operations = new OperationsClient(new AdminClient(host.connector()));
    }

    @Override
    public Map<String, Action> actions() {
        return Map.of(
                SettingsPlan.RESTART, this::restart, SettingsPlan.RESTART_BACK, this::restartBack);
    }

    private void restart(Attempt attempt) throws IOException, InterruptedException {
        Path target;
        try {
            target =
                    Path.of(ClusterSettings.requireChangeId(attempt.argument(SettingsPlan.CHANGE)));
        } catch (ConfigException e) {
            throw new TaskFailedException(e.getMessage(), e);
        }
        Path link = link();
        Durable.write(state(), STARTING);
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, target);
        Durable.sync(link.getParent());
        try {
            host.restartServer(attempt);
        } catch (TaskFailedException failure) {
            // Not left to the plan's undo: a cluster of one or two has no quorum to run it.
            try {
                restartBack(attempt);
            } catch (IOException e) {
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot restart the server with its old settings yet");
            }
            throw failure;
        }
        Durable.write(state(), STARTED);
    }

    private void restartBack(Attempt attempt) throws IOException, InterruptedException {
        if (Files.exists(state())) {
            removeLink();
            host.restartServer(attempt);
            Files.delete(state());
        }
    }

    /** Cleans up after the operation, and goes back if the server has taken the quorum with it. */
    @Override
    public boolean supervise() throws IOException, InterruptedException {
        if (!Files.exists(state())) {
            return false;
        }
        boolean changing;
        try {
            changing =
                    operations
                            .find("")
                            .filter(one ->
                                    one.progress().phase().active()
                                            && one.kind().equals(SettingsChange.KIND))
                            .isPresent();
        } catch (IOException e) {
            Instant limit =
                    Files.getLastModifiedTime(state()).toInstant().plus(Restarts.SERVER_TIMEOUT);
            if (!Files.readString(state()).equals(STARTING) || Instant.now().isBefore(limit)) {
                return true;
            }
            log.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("no quorum since the server got new settings; going back to the old ones");
            removeLink();
            host.restartWithoutCluster();
            changing = false;
        }
        if (!changing) {
            removeLink();
            Files.delete(state());
            operations.json().close();
        }
        return changing;
    }

    private void removeLink() throws IOException {
        Files.deleteIfExists(link());
        Durable.sync(link().getParent());
    }

    private Path link() throws TaskFailedException {
        return SettingsCopy.trialLink(
                host.serverConfig()
                        .orElseThrow(() -> new TaskFailedException(host.name() + " has no server"))
                        .toAbsolutePath());
    }

    private Path state() {
        return host.stateDirectory().resolve("settings-trial");
    }
}
