package io.trireme.store.ratis.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A file with the ids of the clusters that a recovery from a lost quorum has replaced on this
 * server. The recovery found no leader of them, which a restore does not prove.
 */
public final class ReplacedClusterIds {
    static final String FILE = "recovered";

    private static final Logger LOG = LoggerFactory.getLogger(ReplacedClusterIds.class);

    private ReplacedClusterIds() {}

    public static void record(DataFolder folder, List<String> clusterIds) throws IOException {
        folder.writeDurably(
                FILE, clusterIds.stream().map(id -> id + "\n").collect(Collectors.joining()));
    }

    /** Reads the file of a data directory. Damage to it does not prevent a start. */
    public static List<String> read(Path folder) {
        Path file = folder.resolve(FILE);
        try {
            return Files.exists(file) ? Files.readAllLines(file, UTF_8) : List.of();
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("reason", e).log("cannot read the recovered clusters");
            return List.of();
        }
    }
}
