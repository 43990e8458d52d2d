package io.trireme.node.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;
import io.trireme.node.dns.ResourceRecord.Data;

import java.net.ProtocolException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A DNS message is rejected, or it can be forwarded whole and truncated. */
final class DnsParserFuzzTest implements FuzzSuite {
    private static final String NAME = "web.default.svc.cluster.local.";

    @Override
    public List<FuzzTarget> targets(Path directory) {
        var query =
                new Message(
                        1,
                        Message.RECURSION_DESIRED,
                        Optional.of(new Question(NAME, DnsRecordType.SRV)),
                        Answer.EMPTY,
                        Optional.of(new Message.Edns(4096, 0, true)));
        var answer =
                new Answer(
                        DnsResponseCode.NOERROR,
                        0,
                        List.of(
                                record(DnsRecordType.CNAME, Data.ofName("a\\046b." + NAME)),
                                record(DnsRecordType.SRV, Data.ofService(1, 80, NAME))),
                        List.of(
                                record(
                                        DnsRecordType.SOA,
                                        new Data(new byte[0], List.of(NAME, "."), new byte[20]))),
                        List.of(record(DnsRecordType.A, Data.ofBytes(new byte[4]))));
        var seeds = List.of(LoopbackDns.bytes(query), LoopbackDns.bytes(query.respond(answer)));
        return List.of(
                new FuzzTarget(
                        "dns",
                        seeds,
                        DnsParserFuzzTest::forward,
                        ProtocolException.class::isInstance));
    }

    private static ResourceRecord record(DnsRecordType type, Data data) {
        return new ResourceRecord(NAME, type, DnsRecord.CLASS_IN, 30, data);
    }

    private static void forward(byte[] input) throws ProtocolException {
        Message message =
                MessageDecoder.decode(Unpooled.wrappedBuffer(input))
                        .orElseThrow(() -> new ProtocolException("malformed"));
        for (int limit : List.of(message.udpLimit(), Message.BYTES_MAX)) {
            ByteBuf written = MessageEncoder.encode(message, limit, Unpooled.buffer());
            assertTrue(written.readableBytes() <= limit);
            Message again = MessageDecoder.decode(written).orElseThrow();
            assertEquals(message.question(), again.question());
            if (!again.has(Message.TRUNCATED)) {
                assertEquals(message.answer().records().size(), again.answer().records().size());
            }
        }
    }
}
