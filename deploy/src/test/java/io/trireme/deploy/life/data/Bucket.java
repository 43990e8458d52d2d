package io.trireme.deploy.life.data;

import io.trireme.api.codec.Json;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.Feature;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.SimpleStep;
import io.trireme.deploy.life.Workload;
import io.trireme.deploy.life.World;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.archive.ArchiveStatus;
import io.trireme.protection.archive.Replay;
import io.trireme.protection.archive.RestoreTarget;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The off-site directory, its faults, and the recovery keys that the administrator keeps. */
public final class Bucket implements Feature {
    static final Duration UPLOAD_LIMIT = Duration.ofMinutes(7);

    private final World world;

    /** A link, which an outage removes. */
    private final Path mount;

    private final Set<RecoveryKey> keys = new LinkedHashSet<>();
    private String directory = "";
    private boolean forked;

    public Bucket(World world) {
        this.world = world;
        this.mount = world.scheduler().directory().resolve("bucket");
        world.writeListeners()
                .add((process, what) -> {
                    if (what.contains(mount + "/") && what.endsWith(".sealed")) {
                        world.scheduler().trace(process.name() + " " + what);
                    }
                });
        world.diskFaults()
                .add(
                        new World.DiskFault() {
                            @Override
                            public void beforeWrite(Machine machine, Path file) {}

                            @Override
                            public void sync(Machine machine, Path file) {
                                if (file.startsWith(mount)) {
                                    var random = world.scheduler().random();
                                    world.scheduler()
                                            .sleep(
                                                    Duration.ofMillis(
                                                            random.nextInt(
                                                                    random.nextInt(40) == 0
                                                                            ? 4000
                                                                            : 20)));
                                }
                            }
                        });
    }

    @Override
    public void configure(Machine machine, Map<String, String> settings) throws IOException {
        if (Files.notExists(objects())) {
            Files.createSymbolicLink(mount, Files.createDirectories(objects()));
        }
        settings.put("archive-url", mount.toString());
    }

    private Path objects() {
        return mount.resolveSibling("objects");
    }

    @Override
    public List<Step> steps() {
        return List.of(
                new SimpleStep(StepTypes.BUCKET_DOWN, this::disconnect),
                new SimpleStep(StepTypes.BUCKET_FULL, this::fill));
    }

    private void disconnect(StepContext context) throws IOException, InterruptedException {
        Files.delete(mount);
        context.begin();
        context.hold();
        Files.createSymbolicLink(mount, objects());
    }

    private void fill(StepContext context) throws InterruptedException {
        DiskSteps.hold(
                world,
                context,
                new World.DiskFault() {
                    @Override
                    public void beforeWrite(Machine machine, Path file) throws IOException {
                        if (file.startsWith(mount)) {
                            throw new IOException("the bucket is full");
                        }
                    }

                    @Override
                    public void sync(Machine machine, Path file) throws IOException {
                        beforeWrite(machine, file);
                    }
                });
    }

    /** Returns the uploader, once its status claims a new write. */
    ServerProcess writeAndAwaitUpload() throws IOException, InterruptedException {
        Wait wait = Wait.upTo(UPLOAD_LIMIT).every(Duration.ofMillis(250));
        Instant before = Instant.now();
        // The archive counts in milliseconds.
        Thread.sleep(1);
        if (!wait.reaches(world.feature(Workload.class)::write)
                || !wait.reaches(() -> findUploader(before).isPresent())) {
            throw new AssertionError(
                    "a write does not get off site: "
                            + world.servers().stream().map(one -> one.archive().status()).toList());
        }
        ServerProcess uploader = findUploader(before).orElseThrow();
        keys.addAll(RecoveryKeys.ofServer(uploader.config().pkiDir()).all());
        var claim =
                (RangeOutcome.Found)
                        uploader.store()
                                .range(
                                        RangeRequest.of(Bytes.utf8("/trireme/archive/uploader"))
                                                .with(Consistency.SERIALIZABLE));
        directory =
                Json.parse(claim.entries().getFirst().value().array()).path("directory").asString();
        return uploader;
    }

    private Optional<ServerProcess> findUploader(Instant after) {
        return world.readyServers().stream()
                .filter(one ->
                        one.archive()
                                .status()
                                .offSite()
                                .flatMap(ArchiveStatus.OffSite::newest)
                                .filter(after::isBefore)
                                .isPresent())
                .findFirst();
    }

    RecoveryKeys keys() {
        return new RecoveryKeys(List.copyOf(keys));
    }

    /** The directory of the last upload that was awaited. */
    Path directory() {
        return mount.resolve(directory);
    }

    /** The last revision in that directory, also while the bucket is down. */
    long lastRevision() throws IOException {
        return ArchiveSource.stretches(new ArchiveUrl.Directory(objects().resolve(directory)))
                .stream()
                .mapToLong(ArchiveSource.Stretch::lastRevision)
                .max()
                .orElse(0);
    }

    /** Notes that the cluster's history may have two continuations from now on. */
    void allowForks() {
        forked = true;
    }

    /** The product must find the directory, unless a fork has made that ambiguous. */
    Path url() {
        return forked ? directory() : mount;
    }

    /** The product asks for a directory if the newest one has no full backup yet. */
    RestorePoint readLatest() throws IOException {
        try {
            return read(url(), new RestoreTarget.Latest(), keys());
        } catch (ConfigException e) {
            if (!e.toString()
                    .matches("(?s).*none succeeds all others.*has no full backup[^\\n]*")) {
                throw e;
            }
            world.scheduler().trace(e.toString());
            return read(directory(), new RestoreTarget.Latest(), keys());
        }
    }

    RestorePoint read(Path url, RestoreTarget target, RecoveryKeys given) throws IOException {
        try (var source = ArchiveSource.open(new ArchiveUrl.Directory(url), _ -> {})) {
            var replay =
                    new Replay(
                            source,
                            given,
                            Files.createTempDirectory("restore"),
                            world.scheduler()::trace);
            return RestorePoint.read(replay.to(target), given, replay.findNewestKeyId());
        }
    }
}
