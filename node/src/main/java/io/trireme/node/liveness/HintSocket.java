package io.trireme.node.liveness;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.function.BiConsumer;

/** The sending and receiving of {@link Hints}. */
record HintSocket(InetAddress address, int port) {
    private static final Logger log = LoggerFactory.getLogger(HintSocket.class);

    /** Sends from the node's address, since receivers ignore any other. Returns the number sent. */
    int send(List<String> names, List<Peer> receivers) throws IOException {
        int sent = 0;
        try (var channel = DatagramChannel.open()) {
            channel.bind(new InetSocketAddress(address, 0)).configureBlocking(false);
            for (String name : names) {
                for (Peer receiver : receivers) {
                    if (!receiver.name().equals(name) && send(channel, name, receiver)) {
                        sent++;
                    }
                }
            }
        }
        return sent;
    }

    private boolean send(DatagramChannel channel, String name, Peer receiver) {
        try {
            var target = new InetSocketAddress(receiver.address(), port);
            return channel.send(Hints.encode(name), target) > 0;
        } catch (IOException e) {
            log.atDebug()
                    .addKeyValue("node", receiver.name())
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot send a hint");
            return false;
        }
    }

    /** Binds the port, and receives until the thread is interrupted. */
    void listen(BiConsumer<InetAddress, ByteBuffer> receiver)
            throws IOException, InterruptedException {
        try (var channel = DatagramChannel.open()) {
            channel.bind(new InetSocketAddress(address, port));
            var buffer = ByteBuffer.allocate(Hints.BYTES_MAX + 1);
            while (true) {
                var sender = (InetSocketAddress) channel.receive(buffer.clear());
                receiver.accept(sender.getAddress(), buffer.flip());
            }
        } catch (ClosedChannelException e) {
            throw new InterruptedException(e.toString());
        }
    }
}
