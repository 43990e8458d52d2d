package io.trireme.api.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One block of PEM text.
 *
 * @param type such as {@code CERTIFICATE}
 * @param hasHeaders whether lines of RFC 1421 stand before the bytes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PemBlock(String type, boolean hasHeaders, byte[] der) {
    // Clients send this text, so each pattern must take linear time.
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]++)-----");
    private static final Pattern HEADERS =
            Pattern.compile("\\A\\s*+[^\\n:]*+:.*?\\n[^\\S\\n]*+\\n", Pattern.DOTALL);
    private static final Pattern SPACE = Pattern.compile("\\s+");

    /** All blocks in order; what lies between them, or is no Base64, is passed over as Go does. */
    static List<PemBlock> all(byte[] pem) {
        var blocks = new ArrayList<PemBlock>();
        String text = new String(pem, ISO_8859_1);
        String openType = "";
        int start = 0;
        for (var boundary = BOUNDARY.matcher(text); boundary.find(); start = boundary.end()) {
            boolean begins = boundary.group(1).equals("BEGIN");
            if (!begins && boundary.group(2).equals(openType)) {
                decode(openType, text.substring(start, boundary.start())).ifPresent(blocks::add);
            }
            openType = begins ? boundary.group(2) : "";
        }
        return blocks;
    }

    private static Optional<PemBlock> decode(String type, String body) {
        String base64 = HEADERS.matcher(body).replaceFirst("");
        try {
            byte[] der = Base64.getDecoder().decode(SPACE.matcher(base64).replaceAll(""));
            return Optional.of(new PemBlock(type, base64.length() != body.length(), der));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
