package io.trireme.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Consumer;

/** Turns the bytes of a query into the bytes of its response, for UDP and TCP. */
final class Responder {
    private static final Logger log = LoggerFactory.getLogger(Responder.class);

    private final Resolver resolver;
    private final DnsMetrics metrics;
    private final QueryRates rates;

    Responder(Resolver resolver, DnsMetrics metrics, QueryRates rates) {
        this.rates = rates;
        this.resolver = resolver;
        this.metrics = metrics;
    }

    /**
     * Drops what is too short for a header, and responses: to answer those could start an endless
     * exchange with another server. Also drops the queries above a client's rate.
     *
     * @param send gets the response, now or later, and has to release it
     */
    void respond(ByteBuf bytes, InetAddress client, boolean tcp, Consumer<ByteBuf> send) {
        ByteBuf in = bytes.slice();
        if (in.readableBytes() < Message.HEADER_BYTES || (in.getShort(2) & Message.RESPONSE) != 0) {
            return;
        }
        if (!rates.tryAccept(client)) {
            metrics.rateLimited();
            return;
        }
        long started = System.nanoTime();
        Message query = MessageDecoder.decode(in).orElseGet(() -> headerOnly(in));
        metrics.requested(query, client, tcp);
        ByteBufAllocator allocator = in.alloc();
        Consumer<Answer> done =
                answer -> {
                    int limit = tcp ? Message.BYTES_MAX : query.udpLimit();
                    metrics.responded(answer, System.nanoTime() - started);
                    send.accept(
                            MessageEncoder.encode(
                                    query.respond(answer), limit, allocator.ioBuffer()));
                };
        try {
            resolver.resolve(query, client, done);
        } catch (RuntimeException e) {
            log.atError()
                    .addKeyValue("question", query.question())
                    .setCause(e)
                    .log("DNS query failed");
            done.accept(Answer.SERVER_FAILURE);
        }
    }

    private static Message headerOnly(ByteBuf in) {
        return new Message(
                in.getUnsignedShort(0),
                in.getUnsignedShort(2),
                Optional.empty(),
                Answer.EMPTY,
                Optional.empty());
    }
}
