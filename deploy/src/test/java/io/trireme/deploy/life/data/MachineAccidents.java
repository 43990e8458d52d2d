package io.trireme.deploy.life.data;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.deploy.life.Feature;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.SimpleStep;
import io.trireme.deploy.life.Workload;
import io.trireme.deploy.life.World;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.files.DataFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Machines that are reverted or cloned, or whose clock steps. */
public final class MachineAccidents implements Feature {
    private static final List<Duration> CLOCK_STEPS =
            List.of(
                    Duration.ofHours(2),
                    Duration.ofMinutes(-3),
                    Duration.ofSeconds(30),
                    Duration.ofDays(8),
                    Duration.ofSeconds(-30));
    private final World world;
    private Optional<Witnesses> witnesses = Optional.empty();
    private boolean clockStepped;

    public MachineAccidents(World world) {
        this.world = world;
    }

    boolean hasClockStepped() {
        return clockStepped;
    }

    @Override
    public List<Step> steps() {
        return List.of(
                new SimpleStep(StepTypes.REVERT, this::takeSnapshots, this::revert, _ -> {}),
                new SimpleStep(StepTypes.CLONE, this::runClone),
                new SimpleStep(StepTypes.CLOCK_STEP, this::stepClocks));
    }

    private List<Machine> targets(StepContext context) {
        return context.targets().stream().map(world::machine).toList();
    }

    private static Path snapshot(Machine machine) {
        return Path.of(machine.root() + ".snapshot");
    }

    /** Later writes get off site, since a revert of all that knew of them cannot be noticed. */
    private void takeSnapshots(StepContext context) throws IOException, InterruptedException {
        for (Machine machine : targets(context)) {
            copy(machine.root(), snapshot(machine));
        }
        world.feature(Bucket.class).writeAndAwaitUpload();
    }

    private void revert(StepContext context) throws IOException, InterruptedException {
        world.feature(Bucket.class).allowForks();
        List<Machine> reverted = targets(context);
        boolean majority = 2 * reverted.size() > world.members().size();
        List<Machine> late =
                world.members().stream()
                        .filter(one ->
                                majority
                                        && !reverted.contains(one)
                                        && context.planned().variant() % 4 > 0)
                        .toList();
        if (majority) {
            witnesses = Optional.of(Witnesses.before(world, reverted));
        }
        late.forEach(Machine::powerOff);
        for (Machine machine : reverted) {
            machine.powerOff();
            DataFolder.deleteTree(machine.root());
            Files.move(snapshot(machine), machine.root());
            world.observe(new Observation.Reverted(machine.name(), world.now()));
            machine.powerOn();
        }
        DiskSteps.excuse(world, context);
        if (majority) {
            world.feature(Manual.class).revertMajority();
        }
        context.begin();
        context.hold();
        for (int left = context.planned().choose(List.of(0, 10, 40));
                left > 0 && world.feature(Workload.class).write();
                left--) {
            Thread.sleep(10);
        }
        late.forEach(Machine::powerOn);
    }

    @Override
    public void observe() {
        witnesses.ifPresent(known -> known.observe(world));
        witnesses = Optional.empty();
    }

    /**
     * The clone has an address of its own and the original's bucket, and takes writes if it can.
     */
    private void runClone(StepContext context) throws IOException, InterruptedException {
        Machine original = targets(context).getFirst();
        if (!Commands.isInstalled(original)) {
            return;
        }
        world.feature(Bucket.class).allowForks();
        Machine clone = world.addMachine("clone-" + world.machines().size());
        copy(original.root(), clone.root());
        Path file = clone.files().serverConfig();
        Files.writeString(
                file,
                Files.readString(file)
                        .replace(original.root() + "/", clone.root() + "/")
                        .replace(original.address() + ":", clone.address() + ":"));
        clone.setCutOff(context.planned().choose(List.of(false, true)));
        Optional<SimulatedProcess> running = original.serverUnit().findProcess();
        clone.serverUnit().start();
        context.begin();
        SimulatedProcess.current().spawn(() -> writeTo(clone));
        SimulatedProcess.current().spawn(() -> allowRepairIfStopped(running, clone, context));
        context.hold();
        clone.powerOff();
    }

    /** If a clone runs while its original is stopped, the original's data becomes outdated. */
    private void allowRepairIfStopped(
            Optional<SimulatedProcess> original, Machine clone, StepContext context)
            throws InterruptedException {
        BooleanSupplier stopped = () -> original.filter(SimulatedProcess::isAlive).isEmpty();
        world.scheduler().await(Duration.ofHours(1), () -> stopped.getAsBoolean() || !clone.isOn());
        if (stopped.getAsBoolean() && !clone.isCutOff()) {
            DiskSteps.excuse(world, context);
        }
    }

    private void writeTo(Machine clone) throws InterruptedException {
        while (clone.isOn()) {
            clone.findServer()
                    .filter(server -> server.store().members().all().size() == 1)
                    .ifPresent(server -> {
                        var _ =
                                server.process()
                                        .submit(() ->
                                                server.store()
                                                        .commit(
                                                                Transaction.put(
                                                                        Bytes.utf8(
                                                                                "/registry/core/configmaps/life/"
                                                                                        + clone),
                                                                        Bytes.utf8("{}"))));
                    });
            Thread.sleep(500);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file)),
                        LinkOption.NOFOLLOW_LINKS,
                        StandardCopyOption.COPY_ATTRIBUTES,
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private void stepClocks(StepContext context) throws InterruptedException {
        clockStepped = true;
        targets(context).forEach(one -> one.setClockOffset(context.planned().choose(CLOCK_STEPS)));
        context.begin();
        context.hold();
        targets(context).forEach(one -> one.setClockOffset(Duration.ZERO));
    }
}
