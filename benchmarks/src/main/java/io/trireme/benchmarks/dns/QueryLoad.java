package io.trireme.benchmarks.dns;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A closed loop of A queries over one UDP socket. Every response is checked. */
final class QueryLoad {
    private static final int IN_FLIGHT = 64;
    private static final int LOST_AFTER_MILLIS = 1000;
    private static final int NXDOMAIN = 3;

    /**
     * A name and the number of its addresses.
     *
     * @param addresses 0 if the name does not exist
     */
    record Query(String name, int addresses) {}

    /** The queries that were answered correctly, and those that were answered wrongly or lost. */
    record Counts(long answered, long failed) {}

    private final List<Query> queries;
    private final List<byte[]> packets = new ArrayList<>();

    /** A query's id is its index, so there can be at most 65,536. */
    QueryLoad(List<Query> queries) {
        this.queries = queries;
        for (Query query : queries) {
            var packet = ByteBuffer.allocate(18 + query.name().length());
            packet.putShort((short) packets.size())
                    .putShort((short) 0x0100)
                    .putShort((short) 1)
                    .position(12);
            for (String label : query.name().split("\\.", -1)) {
                packet.put((byte) label.length()).put(label.getBytes(US_ASCII));
            }
            packets.add(packet.put((byte) 0).putShort((short) 1).putShort((short) 1).array());
        }
    }

    Counts run(InetSocketAddress server, Duration length) throws IOException {
        long end = System.nanoTime() + length.toNanos();
        long answered = 0;
        long sent = 0;
        int inFlight = 0;
        var response = new DatagramPacket(new byte[512], 512);
        // Not connected, so that a server that is still starting only loses queries.
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(LOST_AFTER_MILLIS);
            do {
                for (; inFlight < IN_FLIGHT && System.nanoTime() - end < 0; inFlight++) {
                    byte[] packet = packets.get((int) (sent++ % packets.size()));
                    socket.send(new DatagramPacket(packet, packet.length, server));
                }
                try {
                    socket.receive(response);
                    answered += isCorrect(ByteBuffer.wrap(response.getData())) ? 1 : 0;
                    inFlight = Math.max(0, inFlight - 1);
                } catch (SocketTimeoutException _) {
                    inFlight = 0;
                }
            } while (inFlight > 0 || System.nanoTime() - end < 0);
        }
        return new Counts(answered, sent - answered);
    }

    private boolean isCorrect(ByteBuffer response) {
        int addresses = queries.get(Short.toUnsignedInt(response.getShort(0))).addresses();
        return response.getShort(6) == addresses
                && (response.get(3) & 0xf) == (addresses == 0 ? NXDOMAIN : 0);
    }
}
