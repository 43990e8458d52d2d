package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

final class LinkTest {
    private static final String SECRETS =
            "secrets-0000000000000000007-0000000000000000007-20260102T030405.678Z";
    private static final String SEGMENT =
            "changes-0000000000000000009-0000000000000000006-20260102T030406.000Z";

    /** Archives hold this text, so it must stay readable. */
    private static final String STORED =
            "\ntrireme-builds-on " + SEGMENT + " " + SECRETS + "\ntrireme-position p";

    @Test
    void storedFormatIsReadAndWritten() {
        Link link = Link.parse(("blocks" + STORED).getBytes(UTF_8)).orElseThrow();

        assertEquals(SEGMENT, link.findPrevious().orElseThrow().name());
        assertEquals(SECRETS, link.findSecrets(10).orElseThrow().name());
        assertEquals("p", link.position());
        assertEquals(STORED, new String(link.encode(), UTF_8));
    }

    @Test
    void fileOfAnUnknownKindIsIgnored() {
        String later = STORED.replace(SEGMENT, "index-1 " + SEGMENT);

        assertEquals(Link.parse(STORED.getBytes(UTF_8)), Link.parse(later.getBytes(UTF_8)));
    }
}
