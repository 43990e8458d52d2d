package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.Undo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Servers that start while their data disks are not mounted. The administrator then mounts the
 * disks and restarts the servers.
 */
record MissingDisk(Site site) implements Step {

    @Override
    public StepType type() {
        return StepTypes.DISK_MISSING;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.safePoint().advance(site, context);
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        List<LocalMachine> machines = site.targets(context);
        site.suspects().addAll(machines);
        try (var _ = Undo.all(machines, LocalMachine::switchOff)) {
            for (LocalMachine machine : machines) {
                machine.withFiles(() -> unmount(machine));
            }
        }
        context.begin();
        site.awaitStart(context, machines);
        context.hold();
        try (var _ = Undo.all(machines, LocalMachine::switchOff)) {
            for (LocalMachine machine : machines) {
                machine.withFiles(() -> mount(machine));
            }
        }
    }

    private static void unmount(LocalMachine machine) throws IOException {
        if (Files.exists(machine.data())) {
            Files.move(machine.data(), aside(machine));
            Files.createDirectory(
                    machine.data(),
                    PosixFilePermissions.asFileAttribute(
                            Files.getPosixFilePermissions(aside(machine))));
        }
    }

    /** A machine that was reinstalled meanwhile has no old disk. */
    private static void mount(LocalMachine machine) throws IOException {
        if (Files.exists(aside(machine))) {
            Directories.delete(machine.data());
            Files.move(aside(machine), machine.data());
        }
    }

    private static Path aside(LocalMachine machine) {
        return machine.directory().resolve("unmounted");
    }
}
