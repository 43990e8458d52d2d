package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.common.pem.Pem;
import io.trireme.node.task.Deadline;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

final class TrustStoreTest {
    private final TestPki first = new TestPki("CN=first");
    private final TestPki second = new TestPki("CN=second");

    @TempDir private Path root;
    private DataDirectory directory;

    @BeforeEach
    void join() throws IOException {
        directory = DataDirectory.open(root);
        directory.write(TrustStore.CA_FILE, pem(first).getBytes(UTF_8));
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    private static String pem(TestPki... cas) {
        return Pem.text(Stream.of(cas).map(TestPki::certificate).toList());
    }

    private static Credential node(TestPki ca) {
        var issued = ca.client("CN=system:node:n");
        return new Credential(List.of(issued.certificate()), issued.key());
    }

    private TrustStore start(TestPki pinned) throws IOException, InterruptedException {
        var limit = Duration.ofSeconds(1);
        var config =
                new JoinConfig(
                        List.of(URI.create("https://127.0.0.1:" + closedPort())),
                        Optional.of(CaHash.of(pinned.certificate())),
                        Optional::empty,
                        limit);
        return TrustStore.open(config, directory, Deadline.in(limit));
    }

    private static int closedPort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Test
    void certificateIsOutdatedOnceAnotherCaSignsAndDroppedWithItsCa() throws Exception {
        TrustStore store = start(first);
        Credential old = node(first);

        store.follow(new ClusterTrust(pem(first, second), pem(first), "", true));
        assertFalse(store.isOutdated(old));
        store.follow(new ClusterTrust(pem(second, first), pem(second), "", true));
        assertTrue(store.isOutdated(old) && !store.isDropped(old));
        store.follow(new ClusterTrust(pem(second), pem(second), "", true));

        assertTrue(store.isDropped(old));
        assertFalse(store.isOutdated(node(second)));
    }

    @Test
    void agentStartsWithTheHashOfADroppedCaButDoesNotTrustIt() throws Exception {
        start(first).follow(new ClusterTrust(pem(second), pem(second), "", true));

        assertEquals(List.of(second.certificate()), start(first).cas());
        assertThrows(AgentConfigException.class, () -> start(new TestPki("CN=other")));
    }

    @Test
    void caThatARestoreBringsBackIsNoLongerDropped() throws Exception {
        TrustStore store = start(first);
        store.follow(new ClusterTrust(pem(second), pem(second), "", true));

        store.follow(new ClusterTrust(pem(first), pem(first), "", false));

        assertFalse(store.isDropped(node(first)));
    }

    @Test
    void unreadableCasChangeNothing() throws Exception {
        TrustStore store = start(first);

        assertThrows(
                IllegalArgumentException.class,
                () -> store.follow(new ClusterTrust("", pem(second), "", true)));

        assertEquals(List.of(first.certificate()), start(first).cas());
    }

    @Test
    void crossCertificateDoesNotHideThatAnAbortedRotationDroppedTheIssuer() throws Exception {
        TrustStore store = start(first);
        Credential leaf = node(second);
        var chained =
                new Credential(
                        List.of(leaf.certificate(), first.client("CN=second").certificate()),
                        leaf.key());
        store.follow(new ClusterTrust(pem(second, first), pem(second), "", true));
        assertFalse(store.isOutdated(chained));

        store.follow(new ClusterTrust(pem(first), pem(first), "", true));
        assertTrue(store.isOutdated(chained));
    }
}
