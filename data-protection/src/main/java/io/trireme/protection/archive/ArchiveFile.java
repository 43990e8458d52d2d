package io.trireme.protection.archive;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of an archive. Its name says all of this but the size, so a listing is a catalog.
 *
 * @param after the revision before its first change; equal to {@code last} unless it has changes
 * @param time when the archive had seen everything up to {@code last}
 * @param label what a marker says; empty for other files
 */
record ArchiveFile(Kind kind, long after, long last, Instant time, long sizeBytes, String label) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT)
                    .withZone(ZoneOffset.UTC);
    private static final Pattern NAME =
            Pattern.compile(
                    "(changes|full|jump|key|link|sealing|secrets|unsealed)-(\\d{19})-(\\d{19})-([\\dT.]{19}Z)(?:-([0-9a-f]{1,16}))?");

    enum Kind {
        FULL,
        CHANGES,
        /** The segment that a server appends to. Its name has only {@code after}. */
        OPEN,
        /** The keys and settings for the revisions from {@code last} on. */
        SECRETS,
        /**
         * A marker: the revisions above {@code after} are sealed with the recovery key whose id is
         * the label. A chain that begins at {@code last} or later needs no other key.
         */
        KEY,
        /** A marker of a {@link ClockJump} after this revision. The label is the time before it. */
        JUMP,
        /** The {@link Link} of the off-site full backup with this revision and time. */
        LINK,
        /** A marker, never off site: the secrets with this revision and time were written. */
        SEALING,
        /** A marker, never off site: the secrets for the revisions from this one on are missing. */
        UNSEALED
    }

    ArchiveFile {
        time = time.truncatedTo(ChronoUnit.MILLIS);
    }

    ArchiveFile(Kind kind, long after, long last, Instant time, long sizeBytes) {
        this(kind, after, last, time, sizeBytes, "");
    }

    /** Empty for any other file, and for an open segment. */
    static Optional<ArchiveFile> parse(String name, long sizeBytes) {
        Matcher parts = NAME.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(
                            new ArchiveFile(
                                    Kind.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                                    Long.parseLong(parts.group(3)),
                                    Long.parseLong(parts.group(2)),
                                    TIME.parse(parts.group(4), Instant::from),
                                    sizeBytes,
                                    Objects.requireNonNullElse(parts.group(5), "")))
                    : Optional.empty();
        } catch (DateTimeParseException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /**
     * The text that sorts before all names but those of the segments that end before a revision.
     */
    static String beforeSegmentsFrom(long revision) {
        return String.format(Locale.ROOT, "changes-%019d", revision);
    }

    static boolean isClosedSegment(String name) {
        return name.startsWith("changes-");
    }

    static boolean isOpenSegment(String name) {
        return name.matches("open-0\\d{18}");
    }

    String name() {
        return kind == Kind.OPEN
                ? String.format(Locale.ROOT, "open-%019d", after)
                : String.format(
                        Locale.ROOT,
                        "%s-%019d-%019d-%s%s",
                        kind.name().toLowerCase(Locale.ROOT),
                        last,
                        after,
                        TIME.format(time),
                        label.isEmpty() ? "" : "-" + label);
    }

    boolean isSegment() {
        return kind == Kind.CHANGES || kind == Kind.OPEN;
    }

    /** Whether it holds keys and values of the store. */
    boolean hasData() {
        return kind == Kind.FULL || isSegment();
    }

    /**
     * Whether it makes another file obsolete, by being newer and applying from no later revision.
     */
    boolean supersedes(ArchiveFile other) {
        return other.kind == kind && other.after >= after && !other.name().equals(name());
    }

    ArchiveFile closed() {
        return new ArchiveFile(Kind.CHANGES, after, last, time, sizeBytes);
    }

    /** The file of another kind with the same revisions and time. */
    ArchiveFile sibling(Kind other) {
        return new ArchiveFile(other, after, last, time, 0);
    }
}
