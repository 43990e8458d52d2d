package io.trireme.store.ratis.files;

import io.trireme.store.Members;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The progress of a member's last self-repair, as a part of its {@link MemberRecord}. A stage is
 * written before its work begins. An operator who empties the directory thereby cancels the repair.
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

    /** Durably enters a stage. */
    public RepairRecord enter(Stage next, DataFolder folder) {
        var entered = new RepairRecord(next, started, member, operatorChanges, peers);
        entered.write(folder);
        return entered;
    }

    public void write(DataFolder folder) {
        folder.mark(
                MemberRecord.Mark.REPAIR,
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

    static RepairRecord parse(String text, Path directory) {
        try (var in = new StringReader(text)) {
            var keys = new Properties();
            keys.load(in);
            return new RepairRecord(
                    Stage.valueOf(require(keys, "stage")),
                    Instant.parse(require(keys, "started")),
                    new Members.Member(
                            require(keys, "member"),
                            require(keys, "address"),
                            Optional.of(require(keys, "client-url")).filter(url -> !url.isEmpty()),
                            Boolean.parseBoolean(require(keys, "learner"))),
                    Integer.parseInt(require(keys, "operator-changes")),
                    List.of(require(keys, "peers").split(",")));
        } catch (IOException | IllegalArgumentException | DateTimeParseException e) {
            throw new DataFolderException(
                    "the record of the repair in %s is damaged: %s; move the data directory away"
                            .formatted(directory, e.getMessage()),
                    e);
        }
    }

    private static String require(Properties keys, String key) throws IOException {
        return Optional.ofNullable(keys.getProperty(key))
                .orElseThrow(() -> new IOException("it lacks the key " + key));
    }
}
