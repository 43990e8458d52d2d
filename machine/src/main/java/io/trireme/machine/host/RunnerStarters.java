package io.trireme.machine.host;

import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.Daemons;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.InstalledServices;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.Service;
import io.trireme.operations.RunnerStarter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The ways to start a runner. An agent loads this class, so it needs no library of the servers. */
public final class RunnerStarters {
    static final List<String> COMMAND = List.of("operation", "run-tasks");

    private RunnerStarters() {}

    /** For the server with that configuration file. */
    public static RunnerStarter ofServer(Path configuration) {
        Path file = configuration.toAbsolutePath().normalize();
        Optional<Path> folder = Optional.ofNullable(file.getParent()).map(Path::getParent);
        if (System.getenv("TRIREME_LOCAL_CLUSTER") != null
                && folder.filter(one -> Files.exists(one.resolve("cluster.json"))).isPresent()) {
            return new Local(folder.get());
        }
        MachineFiles files = MachineFiles.SYSTEM;
        return new Installed(files, Service.SERVER, file.equals(files.serverConfig()));
    }

    /** For the agent with that data directory. */
    public static RunnerStarter ofAgent(Path dataDirectory) {
        MachineFiles files = MachineFiles.SYSTEM;
        return new Installed(files, Service.AGENT, dataDirectory.equals(files.agentData()));
    }

    /**
     * @param caller the service that this process is
     * @param standard whether the calling process uses the paths of the units
     */
    record Installed(MachineFiles files, Service caller, boolean standard)
            implements RunnerStarter {
        @Override
        public void start(String machine) throws IOException {
            if (standard && files.hasSystemd()) {
                if (files.isRunnerMasked()) {
                    throw new RejectedException("its unit trireme-operation.path is masked");
                }
                if (!files.isRunnerEnabled()) {
                    throw new RejectedException(
                            "its unit trireme-operation.path is not enabled; run there: sudo trireme operation enable");
                }
                writeTrigger();
            } else if (standard && files.isInstalled()) {
                spawn();
            } else {
                throw new RejectedException(
                        "it was started by hand; do this by hand too, or run it under systemd as docs/getting-started/install.md says");
            }
        }

        private void writeTrigger() throws IOException {
            Path trigger = files.trigger(caller);
            if (!Files.isDirectory(trigger.getParent())) {
                throw new RejectedException(
                        "its unit %s lacks RuntimeDirectory=%s; add that line, and restart it"
                                .formatted(caller.unit(), trigger.getParent().getFileName()));
            }
            Files.writeString(trigger, "");
        }

        private void spawn() throws IOException {
            RunnerFiles runner = RunnerFiles.of(files);
            if (runner.process().find().isPresent()) {
                return;
            }
            var command = new ArrayList<String>();
            if (Files.exists(runner.resume())) {
                command.addAll(List.of("sh", runner.resume().toString()));
            } else {
                command.add(InstalledServices.launcher().toString());
                command.addAll(COMMAND);
            }
            PrivateFolder.make(files.logs());
            Path log = files.logs().resolve("operation.log");
            var builder = Daemons.builder(command, log, log.resolveSibling("operation.out"));
            // The launcher sets it for an agent. A server that the runner starts must not get it.
            builder.environment().remove("MALLOC_ARENA_MAX");
            Daemons.start(builder.directory(files.root().toFile()), runner.process());
        }
    }

    private record Local(Path folder) implements RunnerStarter {
        @Override
        public void start(String machine) throws IOException {
            var cluster =
                    LocalCluster.require(
                            new LocalCluster.Place(
                                    folder,
                                    Optional.empty(),
                                    folder,
                                    InstalledServices.launcher()));
            RunnerFiles runner = new LocalPlatform(cluster, machine).files();
            if (runner.process().find().isPresent()) {
                return;
            }
            ClusterProcesses processes = cluster.processes();
            var command = new ArrayList<String>();
            if (cluster.layout().hasRealNodes()) {
                // The runner starts processes as `up` does, from the network that the relay is in.
                long relay =
                        processes
                                .find(ClusterProcesses.RELAY)
                                .orElseThrow(
                                        () -> new RejectedException("the relay is not running"))
                                .pid();
                command.addAll(List.of("nsenter", "--net=/proc/" + relay + "/ns/net", "--"));
            }
            command.add(cluster.launcher().toString());
            command.addAll(COMMAND);
            command.addAll(List.of("--dir=" + folder, "--machine=" + machine));
            var builder = processes.builder(ClusterProcesses.runnerOf(machine), command);
            Daemons.start(builder, runner.process());
        }

        @Override
        public boolean isLocal() {
            return true;
        }
    }
}
