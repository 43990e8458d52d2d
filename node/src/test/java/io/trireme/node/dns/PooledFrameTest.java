package io.trireme.node.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;

/** A message over TCP is a slice of a pooled buffer, behind its length. */
class PooledFrameTest {
    @Test
    void queryWithAnEdnsCookieIsDecoded() {
        String header = "000101000001000000000001";
        String question = "01610000010001";
        String opt = "00002904d000000000000c000a00080102030405060708";
        byte[] query = HexFormat.of().parseHex(header + question + opt);
        ByteBuf stream =
                PooledByteBufAllocator.DEFAULT
                        .directBuffer()
                        .writeShort(query.length)
                        .writeBytes(query);
        ByteBuf frame = stream.retainedSlice(2, query.length);
        try {
            assertEquals(1232, MessageDecoder.decode(frame.slice()).orElseThrow().udpLimit());
        } finally {
            frame.release();
            stream.release();
        }
    }
}
