package io.trireme.node.kubelet.image;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.task.Tasks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

final class PeerFallbackTest {
    private static final Cri.Image IMAGE = Cri.Image.getDefaultInstance();
    private static final PulledImage FROM_PEER = new PulledImage(IMAGE, Optional.of("n2"));
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofHours(1);
    private final CriException refused =
            failure("failed to do request: Head \"https://r/v2/\": dial tcp: connection refused");
    private final CriException denied =
            failure("pulling from host r failed with status code [manifests 1]: 401 Unauthorized");

    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        node.close();
    }

    private static CriException failure(String description) {
        return new CriException(CriException.Kind.OTHER, "Unknown", description);
    }

    private static <T> Callable<T> failing(CriException failure) {
        return () -> {
            throw failure;
        };
    }

    private static Cri.Image hang() throws InterruptedException {
        new CountDownLatch(1).await();
        throw new AssertionError();
    }

    private PulledImage pull(
            Callable<Cri.Image> registry,
            Callable<?> probe,
            Duration probeTimeout,
            PeerImages peers)
            throws InterruptedException {
        return new PeerFallback(peers, new PeerFallback.Timing(SHORT, probeTimeout, SHORT))
                .pull(FakeNode.pod("u", ""), "r/app:1", registry, probe, node.context.events());
    }

    @Test
    void unreachableRegistryIsReplacedByANode() throws InterruptedException {
        assertEquals(FROM_PEER, pull(failing(refused), failing(refused), LONG, _ -> FROM_PEER));
    }

    @Test
    void silentRegistryIsNotWaitedFor() throws InterruptedException {
        assertEquals(
                FROM_PEER,
                pull(PeerFallbackTest::hang, PeerFallbackTest::hang, SHORT, _ -> FROM_PEER));
    }

    @Test
    void slowDownloadFromAWorkingRegistryAsksNoNode() throws InterruptedException {
        var probes = new CountDownLatch(3);

        PulledImage pulled =
                pull(
                        () -> {
                            probes.await();
                            return IMAGE;
                        },
                        () -> {
                            probes.countDown();
                            throw failure("r/app@sha256:0: 500 Internal Server Error");
                        },
                        LONG,
                        _ -> FROM_PEER);

        assertEquals(Optional.empty(), pulled.peer());
        assertEquals(List.of(), node.events);
    }

    @Test
    void slowProbeOfAPullThatSucceedsLeavesNoEvent() throws InterruptedException {
        var asked = new CountDownLatch(2);
        Callable<Cri.Image> registry =
                () -> {
                    asked.await();
                    return IMAGE;
                };
        PeerImages none =
                _ -> {
                    asked.countDown();
                    throw new IOException("no sibling");
                };

        assertEquals(Optional.empty(), pull(registry, PeerFallbackTest::hang, SHORT, none).peer());
        assertEquals(List.of(), node.events);
    }

    @Test
    void stallingSenderIsNotWaitedForOnceTheRegistryIsBack() throws InterruptedException {
        var attempts = new AtomicInteger();
        Callable<Cri.Image> registry =
                () -> {
                    if (attempts.incrementAndGet() < 3) {
                        throw refused;
                    }
                    return IMAGE;
                };
        PeerImages stalling = _ -> new PulledImage(hang(), Optional.of("n2"));

        assertEquals(Optional.empty(), pull(registry, () -> IMAGE, LONG, stalling).peer());
    }

    @Test
    void waitingPullsShareOneProbe() throws Exception {
        var fallback = new PeerFallback(_ -> FROM_PEER, new PeerFallback.Timing(SHORT, LONG, LONG));
        var probes = new AtomicInteger();
        var waiting = new ArrayList<Thread>();
        Callable<Cri.Image> probe =
                () -> {
                    probes.incrementAndGet();
                    return hang();
                };
        try (var tasks = new Tasks()) {
            for (int i = 0; i < 20; i++) {
                String image = "r.example/app:" + i;
                var pod = FakeNode.pod("u", "");
                waiting.add(
                        tasks.start(
                                "pull",
                                () -> {
                                    var _ =
                                            fallback.pull(
                                                    pod,
                                                    image,
                                                    PeerFallbackTest::hang,
                                                    probe,
                                                    node.context.events());
                                }));
            }
            await().until(() ->
                    probes.get() > 0 && waiting.stream().allMatch(PeerFallbackTest::awaitsProbe));
        }

        assertEquals(1, probes.get());
    }

    private static boolean awaitsProbe(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitDone"));
    }

    @Test
    void denialIsFinal() {
        assertSame(
                denied,
                assertThrows(
                        CriException.class,
                        () -> pull(failing(denied), failing(denied), LONG, _ -> FROM_PEER)));
        assertEquals(List.of(), node.events);
    }

    @Test
    void lateDenialCancelsTheTransfer() throws InterruptedException {
        var begun = new CountDownLatch(1);
        var ended = new CountDownLatch(1);
        Callable<Cri.Image> registry =
                () -> {
                    begun.await();
                    throw denied;
                };
        PeerImages peers =
                _ -> {
                    try {
                        begun.countDown();
                        return new PulledImage(hang(), Optional.empty());
                    } finally {
                        ended.countDown();
                    }
                };

        assertSame(
                denied,
                assertThrows(
                        CriException.class,
                        () -> pull(registry, PeerFallbackTest::hang, SHORT, peers)));
        ended.await();
    }

    @Test
    void withoutANodeTheRegistrysFailureIsReported() {
        PeerImages none =
                _ -> {
                    throw new IOException("no sibling");
                };

        assertSame(
                refused,
                assertThrows(
                        CriException.class,
                        () -> pull(failing(refused), PeerFallbackTest::hang, LONG, none)));
        assertEquals(
                "Warning ImageTransferFailed: No node has sent image \"r/app:1\": no sibling",
                node.events.getLast());
    }

    @Test
    void onlyOutagesCountAsUnavailable() {
        for (String outage :
                List.of(
                        "failed with status code [manifests 1]: 503 Service Unavailable",
                        "unexpected status from HEAD request to https://r/v2: 429 Too Many Requests",
                        "failed to do request: Head \"https://r\": x509: certificate has expired",
                        "failed to copy: read tcp 10.0.0.1:4->10.0.0.2:443: connection reset")) {
            assertTrue(PeerFallback.isUnavailable(failure(outage)), outage);
        }
        for (String answer :
                List.of(
                        "r:503/app:500: not found",
                        "failed to authorize: failed to fetch oauth token: 403 Forbidden",
                        "pull access denied, repository does not exist",
                        "no match for platform in manifest",
                        "failed to extract layer: no space left on device")) {
            assertFalse(PeerFallback.isUnavailable(failure(answer)), answer);
        }
    }
}
