package io.trireme.store.ratis.files;

import io.trireme.store.Members;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The progress of a member's last self-repair: the file {@code repair} in its data directory. A
 * stage is written before its work begins. An operator who empties the directory thereby cancels
 * the repair.
 *
 * @param member the member as it was before the repair, and will be afterwards
 * @param operatorChanges the operators' membership changes when the member asked for its removal
 * @param peers the other members' addresses, which the configuration may lack
 */
public record RepairRecord(
        Stage stage,
        Instant started,
        Members.Member member,
        int operatorChanges,
        List<String> peers) {
    static final String FILE = "repair";

    /** The stages, in order. Their names are stored. */
    public enum Stage {
        /** The old data is untouched, and the member may have been removed. */
        REMOVING,
        /** The member was removed, and its old data may be partly moved. */
        SETTING_ASIDE,
        /** The directory holds an incomplete copy, with which the member has not voted. */
        JOINING,
        /** The copy is complete, and the member may be a voter. */
        PROMOTING,
        DONE
    }

    public RepairRecord {
        peers = List.copyOf(peers);
    }

    /** Whether the repair must be resumed before the member can start. */
    public boolean precedesStart() {
        return stage.compareTo(Stage.PROMOTING) < 0;
    }

    /** Durably enters a stage. */
    public RepairRecord enter(Stage next, DataFolder folder) throws IOException {
        var entered = new RepairRecord(next, started, member, operatorChanges, peers);
        entered.write(folder);
        return entered;
    }

    public void write(DataFolder folder) throws IOException {
        folder.writeDurably(
                FILE,
                """
                stage=%s
                started=%s
                member=%s
                address=%s
                client-url=%s
                learner=%s
                operator-changes=%s
                peers=%s
                """
                        .formatted(
                                stage,
                                started,
                                member.id(),
                                member.address(),
                                member.clientUrl().orElse(""),
                                member.learner(),
                                operatorChanges,
                                String.join(",", peers)));
    }

    public static void delete(DataFolder folder) throws IOException {
        Files.delete(folder.file(FILE));
        DataFolder.sync(folder.file(""));
    }

    /**
     * @throws DataFolderException if the file is damaged
     */
    public static Optional<RepairRecord> find(DataFolder folder) {
        Path file = folder.file(FILE);
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        try (var in = Files.newBufferedReader(file)) {
            var keys = new Properties();
            keys.load(in);
            return Optional.of(
                    new RepairRecord(
                            Stage.valueOf(require(keys, "stage")),
                            Instant.parse(require(keys, "started")),
                            new Members.Member(
                                    require(keys, "member"),
                                    require(keys, "address"),
                                    Optional.of(require(keys, "client-url"))
                                            .filter(url -> !url.isEmpty()),
                                    Boolean.parseBoolean(require(keys, "learner"))),
                            Integer.parseInt(require(keys, "operator-changes")),
                            List.of(require(keys, "peers").split(","))));
        } catch (IOException | IllegalArgumentException | DateTimeParseException e) {
            throw new DataFolderException(
                    "%s is damaged: %s; move the data directory away"
                            .formatted(file, e.getMessage()),
                    e);
        }
    }

    private static String require(Properties keys, String key) throws IOException {
        return Optional.ofNullable(keys.getProperty(key))
                .orElseThrow(() -> new IOException("it lacks the key " + key));
    }
}
