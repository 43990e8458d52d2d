package io.trireme.machine.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.HostPort;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The proof that a machine waits for its installation and has no data. The first server sends a
 * random challenge to its Raft port. The response is an HMAC of the challenge, the machine's
 * address and the list of servers, so it counts for no other moment, machine or list.
 */
record EmptyServerChallenge(PreparedSecrets secrets, List<HostPort> servers, int port) {
    private static final Logger log = LoggerFactory.getLogger(EmptyServerChallenge.class);
    private static final int MESSAGE_BYTES = 32;
    private static final int TIMEOUT_MILLIS = 3000;
    private static final int ACCEPT_MILLIS = 500;

    /** The first byte of a TLS connection. */
    private static final int TLS_HANDSHAKE = 22;

    /** Gives this machine's proof to every caller, until the result is closed. */
    Closeable announce(String address) throws IOException {
        ServerSocket listener = listen(address);
        Thread thread =
                Thread.ofVirtual().name("empty-server").start(() -> respond(listener, address));
        return () -> {
            listener.close();
            // The port is free for the server only once the thread has left its accept.
            try {
                thread.join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        };
    }

    /** Returns the address of a server that still calls a member at this machine's address. */
    Optional<String> findCallingMember(String address, Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        try (ServerSocket listener = listen(address)) {
            listener.setSoTimeout(ACCEPT_MILLIS);
            while (System.nanoTime() - end < 0) {
                try (Socket caller = listener.accept()) {
                    caller.setSoTimeout(TIMEOUT_MILLIS);
                    if (caller.getInputStream().read() == TLS_HANDSHAKE) {
                        return Optional.of(caller.getInetAddress().getHostAddress());
                    }
                } catch (SocketTimeoutException | SocketException e) {
                    log.atDebug().setCause(e).log("no member has called yet");
                }
            }
        }
        return Optional.empty();
    }

    private ServerSocket listen(String address) throws IOException {
        var listener = new ServerSocket();
        try {
            listener.bind(new HostPort(address, port).socketAddress());
        } catch (IOException e) {
            listener.close();
            throw new IOException(
                    "cannot listen on %s: %s; `ss -ltnp` shows the process to stop"
                            .formatted(new HostPort(address, port), e.getMessage()),
                    e);
        }
        return listener;
    }

    private void respond(ServerSocket listener, String address) {
        while (!listener.isClosed()) {
            try (Socket caller = listener.accept()) {
                caller.setSoTimeout(TIMEOUT_MILLIS);
                byte[] challenge = caller.getInputStream().readNBytes(MESSAGE_BYTES);
                caller.getOutputStream().write(proof(challenge, address));
            } catch (IOException e) {
                log.atDebug().setCause(e).log("a caller got no proof");
            }
        }
    }

    /** Returns nothing if the machine proves that it is empty, and otherwise what it did. */
    Optional<String> findDoubt(String address) {
        byte[] challenge = new byte[MESSAGE_BYTES];
        new SecureRandom().nextBytes(challenge);
        var peer = new HostPort(address, port);
        try (var socket = new Socket()) {
            socket.connect(peer.socketAddress(), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(challenge);
            byte[] response = socket.getInputStream().readNBytes(MESSAGE_BYTES);
            if (response.length < MESSAGE_BYTES) {
                return Optional.of(peer + " is in use by a server or another program");
            }
            return MessageDigest.isEqual(response, proof(challenge, address))
                    ? Optional.empty()
                    : Optional.of(peer + " has another secrets file, or other --server-addresses");
        } catch (IOException e) {
            return Optional.of(peer + ": " + e.getMessage());
        }
    }

    private byte[] proof(byte[] challenge, String address) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secrets.text().getBytes(UTF_8), "HmacSHA256"));
            mac.update((address + "\n" + servers + "\n").getBytes(UTF_8));
            return mac.doFinal(challenge);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }
}
