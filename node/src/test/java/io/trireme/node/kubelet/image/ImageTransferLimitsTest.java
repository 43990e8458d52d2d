package io.trireme.node.kubelet.image;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.apiserver.ApiRequest;
import io.trireme.client.ApiUnreachableException;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Transfers that stay open because the control plane delays its decision, and then denies. */
final class ImageTransferLimitsTest {
    private final FakeNode node = new FakeNode();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<Boolean> decided = new CompletableFuture<>();
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger lookups = new AtomicInteger();
    private final ContainerRuntime withoutImages =
            (ContainerRuntime)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {ContainerRuntime.class},
                            (_, _, _) -> {
                                lookups.incrementAndGet();
                                return Optional.empty();
                            });

    @BeforeEach
    void delayDecisions() {
        node.server.intercept(_ -> {
            begun.incrementAndGet();
            decided.join();
            throw ApiUnreachableException.withoutEffect("connection refused", new IOException());
        });
    }

    @AfterEach
    void close() {
        decided.complete(true);
        threads.close();
        node.close();
    }

    @Test
    void eightyNodesGetEightTransfersAndTheOthersGet429() throws Exception {
        var sender = new ImageSender(node.client, withoutImages);
        List<Integer> statuses = new CopyOnWriteArrayList<>();
        var requests = new ArrayList<Future<?>>();
        for (int i = 0; i < 80; i++) {
            String caller = "n" + i;
            requests.add(
                    threads.submit(() -> {
                        sender.handle(
                                ApiRequest.get("/images/a"),
                                caller,
                                reply -> statuses.add(reply.status()));
                        return null;
                    }));
        }
        await().until(() -> statuses.size() + begun.get() == 80);

        assertEquals(Collections.nCopies(72, 429), statuses);
        decided.complete(true);
        for (Future<?> request : requests) {
            request.get();
        }
        sender.handle(
                ApiRequest.get("/images/a"), "n0", reply -> assertEquals(403, reply.status()));
    }

    @Test
    void thirtyImagesAreReceivedThreeAtATimeAndAFailureFreesItsPlace() throws Exception {
        var fetcher =
                new ImageFetcher(
                        node.client,
                        withoutImages,
                        _ -> {
                            throw new AssertionError("no peer was named");
                        });
        var fetches = new ArrayList<Future<?>>();
        for (int i = 0; i < 30; i++) {
            var query = new ImageSources.Query("ns", "web", "app:" + i);
            fetches.add(
                    threads.submit(
                            () -> assertThrows(IOException.class, () -> fetcher.fetch(query))));
        }
        // A few images may share a lock, and wait for it before their lookup.
        await().until(() -> lookups.get() >= 20 && begun.get() >= ImageFetcher.PARALLEL_MAX);

        assertEquals(ImageFetcher.PARALLEL_MAX, begun.get());
        decided.complete(true);
        for (Future<?> fetch : fetches) {
            fetch.get();
        }
        assertEquals(30, begun.get());
    }
}
