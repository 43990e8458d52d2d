package io.trireme.machine.cluster;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** The deletion of a local cluster's directory, which spares what is not the cluster's alone. */
record ClusterDeletion(LocalCluster cluster) {
    /** The names that were in the directory before the cluster, separated by slashes. */
    private static final String EARLIER = ".earlier-files";

    /** Call it before a new cluster writes its first file. */
    static void recordEarlierFiles(Path directory) throws IOException {
        if (Files.notExists(directory.resolve(EARLIER))) {
            var names = new ArrayList<>(names(directory));
            names.remove("lock");
            Durable.write(directory.resolve(EARLIER), String.join("/", names));
        }
    }

    /** Returns a sentence for each thing that stays. */
    List<String> run() throws IOException {
        Path directory = cluster.folder();
        var notes = new ArrayList<String>();
        keepRecoveryKeys()
                .forEach(copy ->
                        notes.add("kept a key of the backups outside the directory in " + copy));
        Path record = directory.resolve(EARLIER);
        List<String> earlier =
                Files.exists(record) ? List.of(Files.readString(record).split("/")) : List.of();
        List<String> kept = names(directory).stream().filter(earlier::contains).toList();
        if (kept.isEmpty()) {
            PrivateFolder.delete(directory);
            return notes;
        }
        for (String name : names(directory)) {
            if (!kept.contains(name) && !name.equals(EARLIER)) {
                PrivateFolder.delete(directory.resolve(name));
            }
        }
        Files.delete(record);
        notes.add(
                "kept what was in %s before the cluster: %s"
                        .formatted(directory, String.join(", ", kept)));
        return notes;
    }

    private List<Path> keepRecoveryKeys() throws IOException {
        // `backup create` leaves this file.
        boolean needed =
                Files.exists(EncryptionKey.besideLocalCluster(cluster.pkiFolder()))
                        || cluster.layout().servers().stream()
                                .anyMatch(this::mayHaveBackupsElsewhere);
        var copies = new ArrayList<Path>();
        if (needed) {
            Path pkiDir = cluster.pkiFolder();
            var files = new LinkedHashMap<String, Path>();
            RecoveryKeys.findCurrent(pkiDir)
                    .ifPresent(key -> files.put(key.id(), RecoveryKey.file(pkiDir)));
            // Retired keys are not parsed: someone may be able to repair a damaged one.
            for (String id : RecoveryKeys.retiredIds(pkiDir)) {
                files.putIfAbsent(id, RecoveryKeys.retiredFile(pkiDir, id));
            }
            for (var file : files.entrySet()) {
                copies.add(keep(file.getKey(), file.getValue()));
            }
        }
        return copies;
    }

    /** A damaged key must not replace the good copy that an earlier deletion has left. */
    private Path keep(String id, Path key) throws IOException {
        Path copy = Path.of("%s.recovery-%s.key".formatted(cluster.folder(), id));
        while (Files.exists(copy) && Files.mismatch(copy, key) >= 0) {
            copy = Path.of(copy + ".other");
        }
        DurableFile.write(copy, Files.readAllBytes(key), true);
        return copy;
    }

    private boolean mayHaveBackupsElsewhere(ClusterLayout.Member server) {
        try {
            var backups = cluster.configuration(server.name()).backups();
            return backups.archive().offSite().isPresent()
                    || !backups.directory().startsWith(cluster.folder());
        } catch (ConfigException _) {
            // A cluster with a broken configuration can be deleted too.
            return true;
        }
    }

    private static List<String> names(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
