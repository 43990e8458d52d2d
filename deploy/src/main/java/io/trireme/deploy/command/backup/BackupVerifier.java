package io.trireme.deploy.command.backup;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.deploy.command.ClusterOptions;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.machine.cluster.RestoredCluster;
import io.trireme.protection.archive.ArchiveSource;
import io.trireme.protection.archive.FileTree;
import io.trireme.protection.archive.Replay;
import io.trireme.protection.archive.RestoreTarget;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.protection.volume.Copy;
import io.trireme.protection.volume.CopyRecords;
import io.trireme.protection.volume.LocalRestic;
import io.trireme.protection.volume.Repository;
import io.trireme.server.ScratchServer;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.DiskFullException;
import io.trireme.store.ratis.files.MemberStartException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** One run of {@code backup verify}. It only reads the backup, and uses no key of this machine. */
final class BackupVerifier {
    private static final String SERVER = "server-1";

    private final RecoveryKeys keys;
    private final Path work;
    private final Consumer<String> progress;
    private final List<String> warnings = new ArrayList<>();
    private final List<Copy> volumes = new ArrayList<>();
    private List<ArchiveSource.Stretch> stretches = List.of();
    private List<ArchiveSource.Gap> gaps = List.of();
    private Optional<Instant> archiveEnd = Optional.empty();

    /**
     * @param work an empty directory, which the caller deletes
     */
    BackupVerifier(RecoveryKeys keys, Path work, Consumer<String> progress) {
        this.keys = keys;
        this.work = work;
        this.progress = progress;
    }

    /**
     * @param source an archive's URL, or a backup file
     * @param clusterId the cluster that it must be of, if that is known
     */
    VerifyReport verify(String source, Optional<String> clusterId) throws InterruptedException {
        Optional<VerifyReport.Moment> newest = Optional.empty();
        String problem = "";
        try {
            RestorePoint point = read(source);
            String found = point.summary().origin().clusterId();
            if (!clusterId.orElse(found).equals(found)) {
                throw new ConfigException(
                        "the archive is that of the cluster %s, but this is %s; see `trireme backup status`"
                                .formatted(found, clusterId.orElseThrow()));
            }
            VerifyReport.Moment moment = restore(point);
            if (ArchiveUrl.isArchive(source)) {
                checkVolumes(ArchiveUrl.parse(source));
            }
            newest = Optional.of(moment);
        } catch (IOException
                | UncheckedIOException
                | ConfigException
                | RejectedException
                | BackupFileException
                | DataFolderException
                | DiskFullException
                | MemberStartException
                | StoreException e) {
            problem =
                    e instanceof FileSystemException || e.getMessage() == null
                            ? e.toString()
                            : e.getMessage();
        }
        return new VerifyReport(
                source,
                newest.isPresent(),
                problem,
                newest,
                keys.ids(),
                stretches,
                gaps,
                volumes,
                warnings);
    }

    private RestorePoint read(String source) throws IOException {
        if (!ArchiveUrl.isArchive(source)) {
            if (!Files.isRegularFile(Path.of(source))) {
                throw new ConfigException(source + " is missing or cannot be read");
            }
            return RestorePoint.read(Path.of(source), keys);
        }
        try (var archive = ArchiveSource.open(ArchiveUrl.parse(source), progress)) {
            stretches = archive.stretches();
            gaps = archive.gaps();
            var replay = new Replay(archive, keys, work, progress);
            Path backup = replay.to(new RestoreTarget.Latest());
            warnings.addAll(replay.damage());
            archiveEnd = replay.findEndTime();
            return RestorePoint.read(backup, keys, replay.findNewestKeyId());
        }
    }

    private VerifyReport.Moment restore(RestorePoint point)
            throws IOException, InterruptedException {
        BackupSummary summary = point.summary();
        warnings.addAll(point.omissions());
        if (!summary.origin().confirmed()) {
            warnings.add("it was taken without a quorum, so acknowledged writes may be missing");
        }
        Optional<String> shortage =
                new WorkDirectory(
                                work.getParent(),
                                summary.sizeBytes(),
                                DataDisk.space(work).freeBytes())
                        .shortage();
        if (shortage.isPresent()) {
            throw new ConfigException(shortage.get());
        }
        progress.accept("Decrypting every Secret.");
        long decrypted = point.verify();
        progress.accept("Restoring into a scratch server.");
        Path configuration = install(point.asDrill()).configurationFile(SERVER);
        long secrets = ScratchServer.run(configuration, InstantSource.system().instant());
        return new VerifyReport.Moment(
                summary.origin().clusterId(),
                summary.revision().value(),
                archiveEnd.orElse(summary.origin().createdAt()),
                summary.keys(),
                secrets,
                decrypted);
    }

    /** A copy with another recovery key may be another cluster's, so it is no failure. */
    private void checkVolumes(ArchiveUrl url) throws IOException, InterruptedException {
        try (var files = FileTree.open(url)) {
            List<Copy> all = new CopyRecords(files).list().copies();
            for (List<Copy> copies : CopyRecords.byVolume(all.stream()).values()) {
                Repository repository = copies.getLast().repository();
                if (keys.find(repository.keyId()).isEmpty()) {
                    warnings.add(
                            "the newest copy of the volume %s needs the recovery key %s"
                                    .formatted(repository.volume(), repository.keyId()));
                    continue;
                }
                progress.accept("Checking the copies in " + repository.path() + ".");
                new LocalRestic(files, keys).check(repository, copies, "10%");
                volumes.add(copies.getLast());
            }
        }
    }

    private LocalCluster install(RestorePoint point) throws IOException {
        Path directory = work.resolve("cluster");
        var first =
                new Revision(point.summary().revision().value() + RestoredCluster.REVISION_BUMP);
        if (point.missingCaFiles().isEmpty()) {
            return RestoredCluster.make(
                    ClusterOptions.place(Optional.of(directory), Optional.empty()),
                    new LocalCluster.Shape(Optional.of(1), Optional.of(0), Optional.of(0)),
                    point,
                    first,
                    InstantSource.system(),
                    RandomGenerator.getDefault());
        }
        warnings.add(
                "a restore also needs %s, which the backup's server did not have; new CAs stood in for them"
                        .formatted(String.join(", ", point.missingCaFiles())));
        Path files = work.resolve("pki");
        point.installSecrets(files);
        var cluster = LocalCluster.forThisProcess(directory, 1);
        LocalSettings.change(cluster, point.settings(files), List.of());
        point.installData(cluster.configuration(SERVER), first);
        return cluster;
    }
}
