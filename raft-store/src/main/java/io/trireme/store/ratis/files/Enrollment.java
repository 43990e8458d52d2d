package io.trireme.store.ratis.files;

import io.trireme.store.core.Command;

import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of a data directory within its group.
 *
 * @param folder a number of its own, which the group remembers once the member takes part
 * @param joins whether the group takes the member in with this directory, in place of any older
 *     one; until it has
 * @param takesPart whether Ratis' files were made, so that they cannot just be missing
 */
public record Enrollment(UUID folder, boolean joins, boolean takesPart) {
    private static final Pattern TEXT =
            Pattern.compile(
                    "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})\n(joins|founds)\n(takes part|waits)");

    /**
     * The enrollment that a member starts with: its record's, or a new one.
     *
     * @param joins how the member is configured, which counts until it takes part
     * @param hasLog whether Ratis' files are there
     */
    public static Enrollment of(MemberRecord record, boolean joins, boolean hasLog) {
        Enrollment found =
                record.enrollment()
                        .filter(one -> one.takesPart() || one.joins() == joins)
                        .orElseGet(() -> new Enrollment(UUID.randomUUID(), joins, false));
        return hasLog ? found.takingPart() : found;
    }

    /** From now on, a directory without Ratis' files is a damaged one. */
    public Enrollment takingPart() {
        return new Enrollment(folder, joins, true);
    }

    /** What the member says in the log. */
    public Command.Enroll command(String member) {
        return new Command.Enroll(member, folder, joins);
    }

    String text() {
        return folder + (joins ? "\njoins" : "\nfounds") + (takesPart ? "\ntakes part" : "\nwaits");
    }

    static Enrollment parse(String text, Path directory) {
        Matcher lines = TEXT.matcher(text);
        if (!lines.matches()) {
            throw new DataFolderException(
                    "data directory " + directory + " is damaged: its enrollment is incomplete");
        }
        return new Enrollment(
                UUID.fromString(lines.group(1)),
                lines.group(2).equals("joins"),
                lines.group(3).equals("takes part"));
    }
}
