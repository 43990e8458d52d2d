package io.trireme.machine.host;

import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.ProcessFile;
import io.trireme.machine.install.MachineFiles;

import java.nio.file.Path;

/** The files of one machine's runner. */
record RunnerFiles(Path directory, ProcessFile process) {
    static RunnerFiles of(MachineFiles machine) {
        return new RunnerFiles(machine.runnerState(), machine.runnerPidFile());
    }

    static RunnerFiles of(LocalCluster cluster, String machine) {
        return new RunnerFiles(
                cluster.folder().resolve("operations").resolve(machine),
                cluster.processes().processFile(ClusterProcesses.runnerOf(machine)));
    }

    Path lock() {
        return directory.resolve("lock");
    }

    /**
     * A script that starts the runner again from the same build. It exists from the runner's start
     * to its regular end. The systemd units name it.
     */
    Path resume() {
        return directory.resolve("resume");
    }

    /** Exists while the runner has stopped the server, and may not have started it. */
    Path restarting() {
        return directory.resolve("restarting");
    }

    /** The operation that last asked for a reboot, and the boot in which it did. */
    Path reboot() {
        return directory.resolve("reboot");
    }
}
