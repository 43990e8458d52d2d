package io.trireme.deploy.life.data;

import com.google.common.collect.Streams;
import com.google.common.io.MoreFiles;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.deploy.life.Feature;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.SimpleStep;
import io.trireme.deploy.life.World;
import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.store.ratis.files.DataFolder;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Disks that are slow, full, damaged or missing, and power cuts. */
public final class DiskSteps implements Feature {
    private static final long SIZE_BYTES = 1L << 36;
    private static final List<String> DAMAGED_FILES =
            List.of("log_", "rows", "raft-meta.conf", "raft-meta");
    private final World world;
    private final Set<Path> unsynced = new TreeSet<>();
    private final Map<Path, Long> syncedBytes = new TreeMap<>();
    private Optional<Machine> full = Optional.empty();
    private final World.DiskFault pageCache =
            new World.DiskFault() {
                @Override
                public void beforeWrite(Machine machine, Path file) {
                    unsynced.add(file);
                }

                @Override
                public void sync(Machine machine, Path file) {
                    unsynced.remove(file);
                }

                @Override
                public void moved(Path source, Path target) {
                    unsynced.remove(target);
                    for (Path file : List.copyOf(unsynced)) {
                        if (file.startsWith(source)) {
                            unsynced.remove(file);
                            unsynced.add(target.resolve(source.relativize(file)));
                        }
                    }
                }
            };

    public DiskSteps(World world) {
        this.world = world;
    }

    @Replaces("java.io.File")
    public static long getUsableSpace(File directory) {
        return World.current().feature(DiskSteps.class).isFull(directory.toPath()) ? 0 : SIZE_BYTES;
    }

    private boolean isFull(Path file) {
        return full.filter(machine -> file.startsWith(machine.dataDir().getParent())).isPresent();
    }

    /** A life has the faults of years within minutes. */
    @Override
    public void configure(Machine machine, Map<String, String> settings) {
        settings.put("self-repair-interval", "1s");
    }

    @Override
    public List<Step> steps() {
        return List.of(
                new SimpleStep(StepTypes.DISK_SLOW, this::slow),
                new SimpleStep(StepTypes.DISK_FULL, this::fill),
                new SimpleStep(StepTypes.DISK_DAMAGED, this::damage),
                new SimpleStep(StepTypes.DISK_MISSING, this::unmount),
                new SimpleStep(
                        StepTypes.POWER_CUT,
                        _ -> world.diskFaults().add(pageCache),
                        this::cutPower,
                        _ -> {}));
    }

    private List<Machine> targets(StepContext context) {
        return context.targets().stream().map(world::machine).toList();
    }

    static void hold(World world, StepContext context, World.DiskFault fault)
            throws InterruptedException {
        world.diskFaults().add(fault);
        context.begin();
        context.hold();
        world.diskFaults().remove(fault);
    }

    private void slow(StepContext context) throws InterruptedException {
        hold(
                world,
                context,
                new World.DiskFault() {
                    @Override
                    public void beforeWrite(Machine machine, Path file) {}

                    @Override
                    public void sync(Machine machine, Path file) {
                        if (targets(context).contains(machine)) {
                            world.scheduler()
                                    .sleep(
                                            Duration.ofMillis(
                                                    context.planned()
                                                            .choose(List.of(50, 400, 3000))));
                        }
                    }
                });
    }

    private void fill(StepContext context) throws InterruptedException {
        full = Optional.of(targets(context).getFirst());
        hold(
                world,
                context,
                (_, file) -> {
                    if (isFull(file)) {
                        throw new FileSystemException(
                                file.toString(), null, "No space left on device");
                    }
                });
        full = Optional.empty();
    }

    /**
     * A repair may give up without a quorum. Beside a change of the members, the quorum may be gone
     * for good.
     */
    static void excuse(World world, StepContext context) {
        world.feature(Manual.class)
                .allow(changesMembers(context) ? Manual.Remedy.RECOVER : Manual.Remedy.RESTART);
    }

    private static boolean changesMembers(StepContext context) {
        var changes =
                Set.of(
                        StepTypes.JOIN,
                        StepTypes.LEAVE,
                        StepTypes.REPLACE,
                        StepTypes.NEW_ADDRESS,
                        StepTypes.RECOVER,
                        StepTypes.RESTORE);
        return context.round().steps().stream().anyMatch(one -> changes.contains(one.type()));
    }

    private void damage(StepContext context) throws IOException, InterruptedException {
        Machine machine = targets(context).getFirst();
        excuse(world, context);
        machine.stopServer();
        machine.powerOff();
        String prefix = context.planned().choose(DAMAGED_FILES);
        Optional<Path> file =
                Stream.concat(
                                files(machine.dataDir().resolve("state")),
                                files(machine.dataDir().resolve("raft")))
                        .filter(one -> one.getFileName().toString().startsWith(prefix))
                        .findFirst();
        if (file.isEmpty() || context.planned().variant() % 5 == 0) {
            DataFolder.deleteTree(machine.dataDir());
        } else {
            byte[] bytes = Files.readAllBytes(file.get());
            bytes[(int) (world.scheduler().random().nextDouble() * bytes.length)] ^= (byte) 0x80;
            Files.write(file.get(), bytes);
            context.log("damages " + file.get());
        }
        context.begin();
        machine.powerOn();
        world.scheduler()
                .await(
                        Duration.ofSeconds(20),
                        () -> machine.findServer().filter(ServerProcess::isReady).isPresent());
        context.hold();
    }

    static Stream<Path> files(Path directory) {
        return Streams.stream(MoreFiles.fileTraverser().breadthFirst(directory))
                .filter(Files::isRegularFile)
                .sorted();
    }

    /** The disk is mounted again over whatever the server has written meanwhile. */
    private void unmount(StepContext context) throws IOException, InterruptedException {
        excuse(world, context);
        List<Machine> hit =
                targets(context).stream().filter(one -> Files.exists(one.dataDir())).toList();
        for (Machine machine : hit) {
            machine.powerOff();
            Files.move(machine.dataDir(), machine.root().resolve("unmounted"));
            Files.createDirectories(machine.dataDir());
            machine.powerOn();
            context.begin();
        }
        context.hold();
        for (Machine machine : hit) {
            machine.powerOff();
            DataFolder.deleteTree(machine.dataDir());
            Files.createDirectories(machine.dataDir().getParent());
            Files.move(machine.root().resolve("unmounted"), machine.dataDir());
            machine.powerOn();
        }
    }

    /** Notes the sizes of the archive's open segments, the only streams that outlast a sync. */
    public void syncSegments(Machine machine) throws IOException {
        for (Path file : files(machine.root()).filter(DiskSteps::isSegment).toList()) {
            syncedBytes.put(file, Files.size(file));
        }
    }

    private static boolean isSegment(Path file) {
        return file.getFileName().toString().startsWith("open-");
    }

    /** Files that were not synced lose their end. Names and the models' own files are durable. */
    private void cutPower(StepContext context) throws IOException, InterruptedException {
        world.diskFaults().remove(pageCache);
        for (Machine machine : targets(context)) {
            machine.powerOff();
            for (Path file : files(machine.root()).toList()) {
                String name = file.getFileName().toString();
                if (isSegment(file)
                        || (unsynced.contains(file)
                                && !name.equals("server.yaml")
                                && DAMAGED_FILES.stream().noneMatch(name::startsWith))) {
                    long size = Files.size(file);
                    long safe = Math.min(size, syncedBytes.getOrDefault(file, 0L));
                    double kept = safe + (size - safe) * world.scheduler().random().nextDouble();
                    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) kept));
                    context.log("cuts " + file);
                }
            }
        }
        unsynced.clear();
        context.begin();
        context.hold();
        targets(context).forEach(Machine::powerOn);
    }
}
