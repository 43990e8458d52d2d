package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.pki.BootstrapPki;
import io.trireme.machine.install.ClusterSearch.State;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** The first of three servers decides. The other two are addresses on the loopback interface. */
final class ClusterSearchTest {
    private static final HostPort SECOND = new HostPort("127.0.0.2", 6443);
    private static final HostPort THIRD = new HostPort("127.0.0.3", 6443);
    private static final List<HostPort> ALL =
            List.of(new HostPort("127.0.0.1", 6443), SECOND, THIRD);
    private static final State SILENT = new ClusterSearch.Unreachable("no API");

    private EmptyServerChallenge empty;
    private Closeable second;

    @BeforeEach
    void secondServerIsEmpty() throws IOException {
        try (var free = new ServerSocket(0)) {
            empty = new EmptyServerChallenge(newSecrets(), ALL, free.getLocalPort());
        }
        second = empty.announce(SECOND.host());
    }

    @AfterEach
    void stop() throws IOException {
        second.close();
    }

    @Test
    void foundsIfAllOthersAreEmpty() throws Exception {
        try (var _ = empty.announce(THIRD.host())) {
            assertEquals(Optional.empty(), decide(SILENT));
        }
    }

    @Test
    void emptyMajorityWaitsForASilentServer() {
        assertWaits(SILENT, "127.0.0.3:" + empty.port());
    }

    @Test
    void emptyMajorityWaitsForAServerWithoutQuorum() {
        assertWaits(new ClusterSearch.NotReady(), "127.0.0.3:6443 is starting, or has no quorum");
    }

    @Test
    void joinsAReadyServer() throws Exception {
        assertEquals(Optional.of(THIRD), decide(new ClusterSearch.Ready()));
    }

    @Test
    void anotherCaIsAnError() {
        var thrown = assertThrows(ConfigException.class, () -> decide(new ClusterSearch.OtherCa()));
        assertTrue(thrown.getMessage().contains("older than a CA rotation"), thrown::getMessage);
    }

    @Test
    void proofWithOtherSecretsOrAnotherFirstServerDoesNotCount() throws Exception {
        for (var other :
                List.of(
                        new EmptyServerChallenge(newSecrets(), ALL, empty.port()),
                        new EmptyServerChallenge(empty.secrets(), ALL.reversed(), empty.port()))) {
            try (var _ = other.announce(THIRD.host())) {
                assertWaits(SILENT, "has another secrets file, or other --server-addresses");
            }
        }
    }

    @Test
    void onlyServerHearsAnUnlistedMemberButNoPortCheck() throws Exception {
        assertEquals(Optional.empty(), empty.findCallingMember("127.0.0.1", Duration.ofMillis(1)));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var heard =
                    threads.submit(
                            () -> empty.findCallingMember("127.0.0.1", Duration.ofMinutes(1)));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> callFrom(SECOND).close());
            try (var tls =
                    (SSLSocket)
                            SSLContext.getDefault()
                                    .getSocketFactory()
                                    .createSocket(
                                            callFrom(THIRD), "127.0.0.1", empty.port(), true)) {
                assertThrows(IOException.class, tls::startHandshake);
            }
            assertEquals(Optional.of(THIRD.host()), heard.get());
        }
    }

    private static PreparedSecrets newSecrets() throws IOException {
        return PreparedSecrets.generate(
                BootstrapPki.generate(Instant.EPOCH), Instant.EPOCH, Optional.empty());
    }

    private Socket callFrom(HostPort source) throws IOException {
        return new Socket("127.0.0.1", empty.port(), InetAddress.ofLiteral(source.host()), 0);
    }

    private Optional<HostPort> decide(State third) throws IOException, InterruptedException {
        return new ClusterSearch(
                        List.of(SECOND, THIRD),
                        server -> server.equals(THIRD) ? third : SILENT,
                        Duration.ZERO,
                        _ -> {})
                .awaitServerOrAllEmpty(empty);
    }

    private void assertWaits(State third, String reason) {
        var thrown = assertThrows(IOException.class, () -> decide(third));
        assertTrue(thrown.getMessage().contains(reason), thrown::getMessage);
    }
}
