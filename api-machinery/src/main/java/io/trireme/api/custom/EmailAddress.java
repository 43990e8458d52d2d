package io.trireme.api.custom;

import com.google.re2j.Pattern;

import io.trireme.api.names.IpAddress;

/** The format {@code email}: one address of RFC 5322, as Go's {@code net/mail} parses it. */
final class EmailAddress {
    private static final String SPACE = "[ \\t]*";
    private static final String ATOM = "[^\\x00-\\x20\\x7f()<>\\[\\]:;@\\\\,\".]+";
    private static final String DOT_ATOM = ATOM + "(\\." + ATOM + ")*";
    private static final String QUOTED_CHARACTER =
            "([^\\x00-\\x08\\x0a-\\x1f\\x7f\"\\\\]|\\\\[^\\x00-\\x08\\x0a-\\x1f\\x7f])";
    private static final String COMMENT = "\\(([^()\\\\]|\\\\.|\\([^()]*\\))*\\)";
    private static final String COMMENTS = "(" + SPACE + COMMENT + ")*" + SPACE;

    private static final String SPEC =
            SPACE
                    + "("
                    + DOT_ATOM
                    + "|\""
                    + QUOTED_CHARACTER
                    + "+\")@"
                    + SPACE
                    + "("
                    + DOT_ATOM
                    + "|\\[[0-9a-fA-F:.]+\\])";

    private static final String PHRASE =
            "(" + SPACE + "(" + ATOM + "|\\.|\"" + QUOTED_CHARACTER + "*\"))+" + SPACE;
    private static final String MAILBOX =
            "(" + SPEC + "(" + SPACE + COMMENT + ")?|(" + PHRASE + ")?" + SPACE + "<" + SPEC + ">)";

    /** A mailbox, or a group of exactly one. */
    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(" + MAILBOX + "|" + PHRASE + ":" + COMMENTS + MAILBOX + COMMENTS + ";)"
                            + COMMENTS);

    private static final Pattern DOMAIN_LITERAL = Pattern.compile("@" + SPACE + "\\[([^\\]]*)\\]");

    private EmailAddress() {}

    static boolean isValid(String text) {
        var literal = DOMAIN_LITERAL.matcher(text);
        return ADDRESS.matches(text)
                && (!literal.find() || IpAddress.findStrict(literal.group(1)).isPresent());
    }
}
