package io.trireme.api.timeline;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A revision with evidence of the history that led to it. Only a server can compare one.
 *
 * @param evidence opaque; about 70 characters that need no escaping in a URL or a file name
 */
public record Position(long revision, String evidence) {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})_([0-9a-z._-]{1,512})");

    /** Returns empty if the text is not from {@link #text}. */
    public static Optional<Position> parse(String text) {
        var parts = TEXT.matcher(text.strip());
        return parts.matches()
                ? Optional.of(new Position(Long.parseLong(parts.group(1)), parts.group(2)))
                : Optional.empty();
    }

    public String text() {
        return revision + "_" + evidence;
    }
}
