package io.trireme.api.text;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Text from a cluster's objects, made safe to print on an operator's terminal. */
public final class TerminalText {
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\t]]");

    private TerminalText() {}

    /**
     * Replaces each character that could start a line, move the cursor or reorder text with a
     * question mark.
     */
    public static String printable(String line) {
        return CONTROL.matcher(line).replaceAll("?");
    }

    /** The same for a message of several lines. The result has no final line break. */
    public static String printableLines(String text) {
        return text.lines().map(TerminalText::printable).collect(Collectors.joining("\n"));
    }
}
