package io.trireme.node.dns;

import io.netty.buffer.Unpooled;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;

/** A UDP socket on loopback that tests use as a client or as an upstream server. */
final class UdpPeer implements AutoCloseable {
    record Received(Message message, InetSocketAddress sender) {}

    private final DatagramSocket socket = new DatagramSocket(0, LoopbackDns.LOOPBACK);

    UdpPeer() throws SocketException {
        socket.setSoTimeout(20_000);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    void send(byte[] bytes, InetSocketAddress to) throws IOException {
        socket.send(new DatagramPacket(bytes, bytes.length, to));
    }

    void send(Message message, InetSocketAddress to) throws IOException {
        send(LoopbackDns.bytes(message), to);
    }

    DatagramPacket receivePacket() throws IOException {
        var packet = new DatagramPacket(new byte[4096], 4096);
        socket.receive(packet);
        return packet;
    }

    Received receive() throws IOException {
        DatagramPacket packet = receivePacket();
        Message message =
                MessageDecoder.decode(
                                Unpooled.wrappedBuffer(packet.getData(), 0, packet.getLength()))
                        .orElseThrow();
        return new Received(message, (InetSocketAddress) packet.getSocketAddress());
    }

    @Override
    public void close() {
        socket.close();
    }
}
