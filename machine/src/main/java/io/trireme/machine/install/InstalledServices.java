package io.trireme.machine.install;

import com.sun.security.auth.module.UnixSystem;

import io.trireme.config.DefaultCluster;
import io.trireme.config.admin.RejectedException;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The server and the agent of an installed machine, for the process that runs its tasks. */
public record InstalledServices(MachineFiles files) {
    /** Those of systemd, or else background processes. */
    public Services services() {
        return files.hasSystemd() ? systemd() : new BackgroundServices(files, launcher());
    }

    /** The script that started this process. */
    public static Path launcher() {
        return Path.of(
                System.getProperty(
                        "trireme.launcher", DefaultCluster.home().resolve("trireme").toString()));
    }

    private SystemdServices systemd() {
        return new SystemdServices(files, DefaultCluster.home(), new Commands());
    }

    /** The agent's configuration without its address. */
    public Optional<AgentConfig> findAgent(Function<List<String>, AgentConfig> parser)
            throws IOException {
        return Machine.findAgent(files, parser);
    }

    /** Why this machine's server has exited. Only root can read its log. */
    public Optional<String> findServerExit() throws IOException, InterruptedException {
        return new UnixSystem().getUid() == 0
                ? services().findExitMessage(Service.SERVER)
                : Optional.empty();
    }

    /** Installs and enables the units that start the runner of tasks. */
    public void enableRunner() throws IOException, InterruptedException {
        requireRunnerPossible();
        systemd().enableRunner();
    }

    /** The checks of {@link #enableRunner}. */
    public void requireRunnerPossible() {
        if (!files.hasSystemd()) {
            throw new RejectedException(
                    "this machine has no systemd; there, only `trireme init` and `trireme join` set up a machine that operations can restart");
        }
        if (!Files.exists(files.serverConfig()) && !Files.exists(files.agentEnv())) {
            throw new RejectedException(
                    "this machine has neither %s nor %s"
                            .formatted(files.serverConfig(), files.agentEnv()));
        }
        if (new UnixSystem().getUid() != 0) {
            throw new RejectedException("this command needs root; run it with sudo");
        }
    }
}
