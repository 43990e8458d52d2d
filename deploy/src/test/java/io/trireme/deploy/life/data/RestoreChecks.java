package io.trireme.deploy.life.data;

import io.trireme.chaos.life.check.Observation;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.Feature;
import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.Workload;
import io.trireme.deploy.life.World;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.archive.RestoreTarget;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.core.AuthRows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The restores after each round: of a recent revision and time with only the present key, and of an
 * earlier round.
 */
public final class RestoreChecks implements Feature {
    private final World world;
    private final List<Moment> moments = new ArrayList<>();

    /**
     * @param state the workload's values as they are stored
     */
    private record Moment(
            Path directory,
            long revision,
            Map<String, String> state,
            Map<String, String> secrets) {}

    public RestoreChecks(World world) {
        this.world = world;
    }

    private Bucket bucket() {
        return world.feature(Bucket.class);
    }

    @Override
    public void observe() throws IOException, InterruptedException {
        ServerProcess server = bucket().writeAndAwaitUpload();
        long revision = server.process().submit(server.store()::currentRevision).join().value();
        // A change has the time at which it is archived, and the upload may have been of an earlier
        // one.
        Wait.upTo(Bucket.UPLOAD_LIMIT)
                .until(
                        "the upload of revision " + revision,
                        () -> covers(bucket().directory(), revision));
        Thread.sleep(100);
        Instant time = Instant.now();
        List<KeyValue> entries =
                server.process().submit(() -> Workload.entries(server.store())).join();
        if (entries.stream().anyMatch(entry -> entry.modified().value() > revision)) {
            // An automatic rotation, as after a restore, has encrypted the values again.
            observe();
            return;
        }
        var now =
                new Moment(
                        bucket().directory(),
                        revision,
                        Workload.values(entries),
                        SharedSecrets.read(server.config().pkiDir()).files());
        Thread.sleep(100);
        bucket().writeAndAwaitUpload();
        var presentKey = RecoveryKeys.of(RecoveryKey.read(server.machine().files().recoveryKey()));
        check(now, bucket().url(), new RestoreTarget.AtRevision(revision), presentKey);
        check(now, bucket().url(), new RestoreTarget.AtTime(time), presentKey);
        if (!moments.isEmpty()) {
            Moment earlier = world.pick(moments);
            if (covers(earlier.directory, earlier.revision)) {
                check(
                        earlier,
                        earlier.directory,
                        new RestoreTarget.AtRevision(earlier.revision),
                        bucket().keys());
            }
        }
        moments.add(now);
        world.servers().stream()
                .flatMap(one -> one.archive().status().notices().stream())
                .filter(text -> text.contains("writes that the cluster has lost"))
                .forEach(text -> world.observe(new Observation.LossReport(world.now(), text)));
    }

    private static boolean covers(Path directory, long revision) throws IOException {
        return ArchiveSource.stretches(new ArchiveUrl.Directory(directory)).stream()
                .anyMatch(one -> one.firstRevision() <= revision && revision <= one.lastRevision());
    }

    private void check(Moment moment, Path url, RestoreTarget target, RecoveryKeys keys) {
        try {
            RestorePoint point = bucket().read(url, target, keys);
            var _ = point.verify();
            Path pki = Files.createTempDirectory("pki");
            point.installSecrets(pki);
            Map<String, String> restored = SharedSecrets.read(pki).files();
            List<String> wrong =
                    moment.secrets.keySet().stream()
                            .filter(name ->
                                    !name.equals(RecoveryKey.FILE_NAME)
                                            && !name.equals(EncryptionKey.FILE_NAME)
                                            && !moment.secrets.get(name).equals(restored.get(name)))
                            .map("credentials of "::concat)
                            .toList();
            world.observe(
                    new Observation.Restored(
                            target.toString(), moment.state, values(point.file()), wrong));
        } catch (IOException | ConfigException e) {
            // A time that two clocks have shown is rejected, as docs/tasks/backup.md says.
            if (!(target instanceof RestoreTarget.AtTime
                    && world.feature(MachineAccidents.class).hasClockStepped()
                    && e.toString().contains("clock was set back"))) {
                world.observe(new Observation.RestoreFailed(target.toString(), e.toString()));
            }
        }
    }

    private static Map<String, String> values(Path backup) throws IOException {
        var values = new TreeMap<String, String>();
        BackupReader.read(
                backup,
                new BackupReader.Content() {
                    @Override
                    public void lease(LeaseId id, long ttlSeconds) {}

                    @Override
                    public void auth(AuthRows.SavedRow saved) {}

                    @Override
                    public void key(KeyValue entry) {
                        if (entry.key()
                                .toUtf8()
                                .matches("/registry/core/(configmaps|secrets)/life/.*")) {
                            values.put(entry.key().toUtf8(), entry.value().toUtf8());
                        }
                    }
                });
        return values;
    }
}
