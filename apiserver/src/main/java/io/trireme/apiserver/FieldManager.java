package io.trireme.apiserver;

import java.util.Optional;

/** Who owns the fields that a request sets. */
public final class FieldManager {
    private static final int LENGTH_MAX = 128;

    private FieldManager() {}

    /**
     * The manager that a client names, or else its user agent up to the first slash.
     *
     * @param asked empty if the client names none
     */
    public static String of(String asked, Optional<String> userAgent) {
        if (!asked.isEmpty()) {
            return asked;
        }
        String agent = HeaderText.decode(userAgent.orElse(""));
        int slash = agent.indexOf('/');
        int end = slash < 0 ? agent.length() : slash;
        var name = new StringBuilder();
        for (int at = 0, length = 0; at < end && length < LENGTH_MAX; ) {
            int point = agent.codePointAt(at);
            at += Character.charCount(point);
            if (!Character.isISOControl(point)) {
                name.appendCodePoint(point);
                length++;
            }
        }
        return name.isEmpty() ? "unknown" : name.toString();
    }
}
