package io.trireme.common.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One block of PEM text.
 *
 * @param type such as {@code CERTIFICATE}
 * @param hasHeaders whether RFC 1421 headers precede the content
 */
public record PemBlock(String type, boolean hasHeaders, String base64) {
    // Clients send this text, so each pattern must take linear time.
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]++)-----");
    private static final Pattern HEADERS =
            Pattern.compile("\\A\\s*+[^\\n:]*+:.*?\\n[^\\S\\n]*+\\n", Pattern.DOTALL);
    private static final Pattern SPACE = Pattern.compile("\\s+");

    /** All blocks in order. The text between them is ignored. */
    public static List<PemBlock> all(String text) {
        var blocks = new ArrayList<PemBlock>();
        String openType = "";
        int start = 0;
        for (var boundary = BOUNDARY.matcher(text); boundary.find(); start = boundary.end()) {
            boolean begins = boundary.group(1).equals("BEGIN");
            if (!begins && boundary.group(2).equals(openType)) {
                String body = text.substring(start, boundary.start());
                String base64 = HEADERS.matcher(body).replaceFirst("");
                blocks.add(new PemBlock(openType, base64.length() != body.length(), base64));
            }
            openType = begins ? boundary.group(2) : "";
        }
        return blocks;
    }

    /** The blocks that Go finds in a field of an API object: it skips those that are not Base64. */
    public static List<PemBlock> wellFormed(byte[] field) {
        return all(new String(field, ISO_8859_1)).stream().filter(PemBlock::isBase64).toList();
    }

    /**
     * The content. Characters outside the Base64 alphabet are ignored.
     *
     * @throws IllegalArgumentException if it is truncated
     */
    public byte[] der() {
        return Base64.getMimeDecoder().decode(base64);
    }

    private boolean isBase64() {
        try {
            var _ = Base64.getDecoder().decode(SPACE.matcher(base64).replaceAll(""));
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Omits the content, which may be a private key. */
    @Override
    public String toString() {
        return type;
    }
}
