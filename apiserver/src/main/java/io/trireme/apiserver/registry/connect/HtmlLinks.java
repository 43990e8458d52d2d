package io.trireme.apiserver.registry.connect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Map.entry;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A streaming filter that rewrites the URL attributes of an HTML page. It holds one tag at a time,
 * and copies every other byte unchanged, so any encoding that contains ASCII works.
 */
final class HtmlLinks {
    /** A longer tag, such as an image with a data URL, is copied unchanged. */
    private static final int TAG_BYTES_MAX = 64 << 10;

    private static final Map<String, Set<String>> URL_ATTRIBUTES =
            Map.ofEntries(
                    entry("a", Set.of("href")),
                    entry("applet", Set.of("codebase")),
                    entry("area", Set.of("href")),
                    entry("audio", Set.of("src")),
                    entry("base", Set.of("href")),
                    entry("blockquote", Set.of("cite")),
                    entry("body", Set.of("background")),
                    entry("button", Set.of("formaction")),
                    entry("command", Set.of("icon")),
                    entry("del", Set.of("cite")),
                    entry("embed", Set.of("src")),
                    entry("form", Set.of("action")),
                    entry("frame", Set.of("longdesc", "src")),
                    entry("head", Set.of("profile")),
                    entry("html", Set.of("manifest")),
                    entry("iframe", Set.of("longdesc", "src")),
                    entry("img", Set.of("longdesc", "src", "usemap")),
                    entry("input", Set.of("src", "usemap", "formaction")),
                    entry("ins", Set.of("cite")),
                    entry("link", Set.of("href")),
                    entry("object", Set.of("classid", "codebase", "data", "usemap")),
                    entry("q", Set.of("cite")),
                    entry("script", Set.of("src")),
                    entry("source", Set.of("src")),
                    entry("video", Set.of("poster", "src")));

    /** Elements whose content is text, whatever it looks like. */
    private static final Set<String> RAW_TEXT =
            Set.of(
                    "iframe",
                    "noembed",
                    "noframes",
                    "noscript",
                    "script",
                    "style",
                    "textarea",
                    "title",
                    "xmp");

    private static final Pattern NAME = Pattern.compile("[^\\s/>]*+");

    /** Group 1 is the name; one of the groups 2 to 4 is the value. */
    private static final Pattern ATTRIBUTE =
            Pattern.compile(
                    "([^\\s/>=]++)(?:\\s*+=\\s*+(?:\"([^\"]*+)\"|'([^']*+)'|([^\\s>]*+)))?");

    private final InputStream in;
    private final OutputStream out;
    private final UnaryOperator<String> rewriter;

    private HtmlLinks(InputStream in, OutputStream out, UnaryOperator<String> rewriter) {
        this.in = in;
        this.out = out;
        this.rewriter = rewriter;
    }

    /** Copies a page to its end. Both streams should be buffered. */
    static void rewrite(InputStream in, OutputStream out, UnaryOperator<String> rewriter)
            throws IOException {
        new HtmlLinks(in, out, rewriter).copy();
    }

    private void copy() throws IOException {
        int recent = 0;
        for (int next = in.read(); next >= 0; next = in.read()) {
            if ((recent & 0xff) == '<' && next < 128 && Character.isLetter(next)) {
                copyStartTag(next);
                recent = 0;
                continue;
            }
            out.write(next);
            recent = recent << 8 | next;
            if (recent == ('<' << 24 | '!' << 16 | '-' << 8 | '-')) {
                copyThrough("-->");
            }
        }
    }

    private void copyStartTag(int first) throws IOException {
        String tag = readTag(first);
        var name = NAME.matcher(tag);
        String element = name.lookingAt() ? name.group().toLowerCase(Locale.ROOT) : "";
        var attributes = URL_ATTRIBUTES.get(element);
        boolean whole = tag.endsWith(">");
        out.write(
                (whole && attributes != null ? rewritten(tag, element.length(), attributes) : tag)
                        .getBytes(ISO_8859_1));
        if (RAW_TEXT.contains(element)) {
            copyThrough("</" + element);
        }
    }

    /** Reads through the first {@code >} that is outside a quoted value. */
    private String readTag(int first) throws IOException {
        var tag = new StringBuilder().append((char) first);
        int quote = 0;
        boolean valueFollows = false;
        while (tag.length() < TAG_BYTES_MAX) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            tag.append((char) next);
            if (quote != 0) {
                quote = next == quote ? 0 : quote;
            } else if (next == '>') {
                break;
            } else if (next > ' ') {
                quote = valueFollows && (next == '"' || next == '\'') ? next : 0;
                valueFollows = next == '=';
            }
        }
        return tag.toString();
    }

    private String rewritten(String tag, int from, Set<String> attributes) {
        var result = new StringBuilder();
        int copied = 0;
        var attribute = ATTRIBUTE.matcher(tag).region(from, tag.length());
        while (attribute.find()) {
            boolean isUrl = attributes.contains(attribute.group(1).toLowerCase(Locale.ROOT));
            for (int value = 2; isUrl && value <= attribute.groupCount(); value++) {
                if (attribute.group(value) != null) {
                    result.append(tag, copied, attribute.start(value))
                            .append(rewriter.apply(attribute.group(value)));
                    copied = attribute.end(value);
                }
            }
        }
        return result.append(tag, copied, tag.length()).toString();
    }

    /** Copies through a marker, which is in lower case. */
    private void copyThrough(String marker) throws IOException {
        var recent = new StringBuilder();
        while (!marker.contentEquals(recent)) {
            int next = in.read();
            if (next < 0) {
                return;
            }
            out.write(next);
            if (recent.length() == marker.length()) {
                recent.deleteCharAt(0);
            }
            recent.append(Character.toLowerCase((char) next));
        }
    }
}
