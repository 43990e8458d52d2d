package io.trireme.machine.cluster;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.recovery.Founding;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Revision;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A local cluster whose store begins with a backup. While it is being made a file in its folder
 * says so, and it does not start: some of its servers would begin empty.
 */
public final class RestoredCluster {
    /** The default distance between a backup's revision and the new cluster's first one. */
    public static final long REVISION_BUMP = 1_000_000_000;

    private static final String MARK = "restoring";
    private static final String LOCK = "lock";

    private RestoredCluster() {}

    /**
     * Makes the folder, which must be missing or empty, and all files of the cluster in it; starts
     * nothing.
     *
     * @throws RejectedException if the folder is not empty
     * @throws ConfigException if the file changed
     */
    public static LocalCluster make(
            LocalCluster.Place place,
            LocalCluster.Shape shape,
            RestorePoint point,
            Revision first,
            InstantSource clock,
            RandomGenerator random)
            throws IOException {
        requireEmpty(place.folder());
        try (var _ = LocalCluster.lock(place.folder())) {
            requireEmpty(place.folder());
            Path mark = Files.createFile(place.folder().resolve(MARK));
            Path pkiDir = place.folder().resolve("pki");
            point.installSecrets(pkiDir);
            var cluster = LocalCluster.prepare(place, shape, clock, random);
            var settings = point.settings(pkiDir);
            if (!settings.isEmpty() && !cluster.layout().hasRealNodes()) {
                // The old cluster had the server's default range, not that of a new local one.
                settings.putIfAbsent("service-cidr", ServerConfig.SERVICE_CIDR_DEFAULT);
            }
            LocalSettings.change(cluster, settings, List.of());
            for (ClusterLayout.Member server : cluster.layout().servers()) {
                ServerConfig config = cluster.configuration(server.name());
                point.issueCertificates(config, clock.instant());
                new Founding(config).restore(point, first);
            }
            Files.delete(mark);
            return cluster;
        }
    }

    /**
     * Looks only.
     *
     * @throws RejectedException if the folder is not empty
     * @throws ConfigException if it cannot be made
     */
    public static void requireEmpty(Path folder) throws IOException {
        requireWritableParent(folder);
        if (Files.notExists(folder)) {
            return;
        }
        if (!Files.isDirectory(folder)) {
            throw new ConfigException(folder + " is not a directory");
        }
        try (Stream<Path> files = Files.list(folder)) {
            if (files.anyMatch(file -> !file.getFileName().toString().equals(LOCK))) {
                throw new RejectedException(
                        folder + " is not empty; move it away first, or name a new directory");
            }
        }
    }

    /** What is restored is built beside its place. */
    private static void requireWritableParent(Path folder) {
        Path parent = folder.toAbsolutePath().getParent();
        while (parent != null && Files.notExists(parent)) {
            parent = parent.getParent();
        }
        if (parent != null && !(Files.isDirectory(parent) && Files.isWritable(parent))) {
            throw new ConfigException(
                    folder
                            + " cannot be created: no write permission in "
                            + parent
                            + "; choose a location that this user can write to");
        }
    }

    /**
     * @throws RejectedException if a restore into the folder did not end
     */
    static void refuseUnfinished(Path folder) {
        if (isUnfinished(folder)) {
            throw new RejectedException(
                    "the restore into "
                            + folder
                            + " did not finish; delete the directory and restore again");
        }
    }

    static boolean isUnfinished(Path folder) {
        return Files.exists(folder.resolve(MARK));
    }
}
