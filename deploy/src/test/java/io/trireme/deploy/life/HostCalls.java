package io.trireme.deploy.life;

import com.google.common.reflect.Reflection;

import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.machine.cluster.ProcessFile;
import io.trireme.machine.install.InstalledServices;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.Service;
import io.trireme.machine.install.Services;
import io.trireme.operations.upgrade.PackageFormat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The models of what the runner of tasks asks of its operating system. */
public final class HostCalls {

    private HostCalls() {}

    @Replaces("io.trireme.machine.install.MachineFiles#SYSTEM")
    public static MachineFiles files() {
        return new MachineFiles(Path.of("/"));
    }

    @Replaces("io.trireme.machine.install.InstalledServices")
    public static Services services(InstalledServices installed) {
        return new Systemd(Machine.current());
    }

    @Replaces("io.trireme.machine.host.StartupCheck")
    public static Optional<String> findServerProblem(Object check) {
        return Machine.current().findServer().filter(ServerProcess::isReady).isPresent()
                ? Optional.empty()
                : Optional.of("it is not ready");
    }

    /** A package is a file that holds the id of its build. */
    @Replaces("io.trireme.operations.upgrade.PackageFormat")
    public static Path unpack(PackageFormat format, Path file, Path directory) throws IOException {
        Installer.writeBuild(directory.resolve("tree"), Files.readString(file));
        return directory.resolve("tree");
    }

    @Replaces("io.trireme.machine.host.upgrade.Builds")
    public static void requireRuns(Path tree) {}

    @Replaces("io.trireme.machine.cluster.ProcessFile")
    public static void write(ProcessFile file, ProcessHandle process) {}

    /** The machine's server, whose command line names its build. */
    @Replaces("java.lang.ProcessHandle")
    public static Stream<ProcessHandle> allProcesses() {
        return Machine.current().serverUnit().findProcess().stream()
                .map(server -> Optional.ofNullable(server.properties().get("java.home")))
                .map(line -> Reflection.newProxy(ProcessHandle.Info.class, (_, _, _) -> line))
                .map(info -> Reflection.newProxy(ProcessHandle.class, (_, _, _) -> info));
    }

    private record Systemd(Machine machine) implements Services {
        @Override
        public void start(Service service) {
            machine.serverUnit().start();
        }

        /** systemd finishes the job even if its caller dies. */
        @Override
        public void restart(Service service) throws InterruptedException {
            var job =
                    new SimulatedProcess(machine + "/systemd", machine)
                            .submit(() -> {
                                machine.stopServer();
                                start(service);
                                return service;
                            });
            Scheduler.current().await(Scheduler.FOREVER, job::isDone);
        }

        @Override
        public boolean isRunning(Service service) {
            return machine.serverUnit().findProcess().isPresent();
        }

        @Override
        public void remove(Service service) {
            machine.stopServer();
        }

        @Override
        public String logTail(Service service) {
            return machine.serverUnit().findFailure().map(Throwable::getMessage).orElse("");
        }

        @Override
        public String describe() {
            return "The services are simulated.";
        }
    }
}
