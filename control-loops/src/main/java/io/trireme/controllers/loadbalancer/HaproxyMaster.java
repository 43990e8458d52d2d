package io.trireme.controllers.loadbalancer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The master CLI of HAProxy 2.5 or later, which {@code haproxy -W -S SOCKET} serves. */
record HaproxyMaster(Path socket) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    /** The master's line of {@code show proc}: its reloads, and the failed ones since a success. */
    private static final Pattern MASTER = Pattern.compile("master +(\\d+) \\[failed: (\\d+)]");

    private record Reloads(long all, long failed) {}

    /**
     * Reloads the configuration. Open connections stay with the old worker.
     *
     * @return false if HAProxy has rejected it, and runs on with the previous one
     */
    boolean reload() throws IOException, InterruptedException {
        long before = awaitMaster().all();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        IOException last = null;
        try {
            String _ = call("reload");
        } catch (IOException e) {
            // Before version 2.7 the master drops its connections to reload.
            last = e;
        }
        while (System.nanoTime() - deadline < 0) {
            try {
                Reloads after = reloads();
                if (after.all() != before) {
                    return after.failed() == 0;
                }
            } catch (IOException e) {
                last = e;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new IOException("HAProxy did not reload within " + TIMEOUT.toSeconds() + " s", last);
    }

    /**
     * After it has loaded a configuration, the master executes itself again and is briefly away.
     */
    private Reloads awaitMaster() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + RESTART_TIMEOUT.toNanos();
        while (true) {
            try {
                return reloads();
            } catch (IOException e) {
                if (!Files.exists(socket) || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Reloads reloads() throws IOException, InterruptedException {
        Matcher line = MASTER.matcher(call("show proc"));
        if (!line.find()) {
            throw new IOException(socket + " is not the master socket of HAProxy 2.5 or later");
        }
        return new Reloads(Long.parseLong(line.group(1)), Long.parseLong(line.group(2)));
    }

    private String call(String command) throws IOException, InterruptedException {
        var response = ByteBuffer.allocate(RESPONSE_BYTES_MAX);
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
                var selector = Selector.open()) {
            channel.write(US_ASCII.encode(command + "\n"));
            channel.shutdownOutput()
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ);
            while (response.hasRemaining() && channel.read(response) >= 0) {
                if (selector.select(_ -> {}, TIMEOUT.toMillis()) == 0) {
                    throw new IOException("no response");
                }
            }
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw new IOException("HAProxy's master socket " + socket + ": " + e.getMessage(), e);
        }
        return US_ASCII.decode(response.flip()).toString();
    }
}
