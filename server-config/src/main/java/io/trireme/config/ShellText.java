package io.trireme.config;

/** Text for shells. */
public final class ShellText {
    private ShellText() {}

    /** As a shell reads it: in quotes if it holds more than plain characters. */
    public static String quoted(String text) {
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
