package io.trireme.node.dns;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;

final class MessageCodecTest {
    private static final String ONE_QUESTION = "000101000001000000000000";
    private static final String OPT = "00002904d0000080000000";

    /** A label with a dot and a byte above 127; compressed MX and SOA records; an unknown type. */
    private static final byte[] RESPONSE =
            HexFormat.of()
                    .parseHex(
                            "123481a00001000200010001"
                                    + "03612eff0378797a00000f0001"
                                    + "c00c000f00010000003c0007000a026d78c010"
                                    + "c00cff0000010000003c0002c00c"
                                    + "c010000600010000003c0018c010c010"
                                    + "00000001".repeat(5)
                                    + OPT);

    private static Optional<Message> decode(byte[] bytes) {
        return MessageDecoder.decode(Unpooled.wrappedBuffer(bytes));
    }

    @Test
    void foreignResponsePassesThroughByteForByte() {
        Message message = decode(RESPONSE).orElseThrow();

        assertEquals("a\\046\\255.xyz.", message.question().orElseThrow().name());
        assertEquals(List.of("mx.xyz."), message.answer().records().getFirst().data().names());
        assertTrue(message.dnssecOk());
        assertArrayEquals(RESPONSE, LoopbackDns.bytes(message));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ONE_QUESTION,
                ONE_QUESTION + "0561",
                ONE_QUESTION + "0161000001",
                ONE_QUESTION + "0161c00c00010001",
                ONE_QUESTION + "c0ff00010001",
                ONE_QUESTION + "4100010001",
                "000101000002000000000000" + "0000010001" + "0000010001",
                "000101000001ffff00000000" + "0000010001",
                "000101000001000000000002" + "0000010001" + OPT + OPT
            })
    void malformedMessageIsRejected(String hex) {
        assertEquals(Optional.empty(), decode(HexFormat.of().parseHex(hex)));
    }

    @Test
    void nameHasAtMost255Bytes() {
        String start = ONE_QUESTION + "0161".repeat(126);

        assertTrue(decode(HexFormat.of().parseHex(start + "01610000010001")).isPresent());
        assertFalse(decode(HexFormat.of().parseHex(start + "0261610000010001")).isPresent());
    }

    @Test
    void damagedMessageIsRejectedOrCanBeWrittenAndReadAgain() {
        var random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = RESPONSE.clone();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            Optional<Message> message = decode(bytes);
            if (message.isPresent()) {
                accepted++;
                Message again = decode(LoopbackDns.bytes(message.get())).orElseThrow();
                assertEquals(message.get().question(), again.question());
                assertEquals(message.get().answer().all().count(), again.answer().all().count());
            }
        }
        assertTrue(accepted > 1000 && accepted < 19_000, "accepted " + accepted);
    }
}
