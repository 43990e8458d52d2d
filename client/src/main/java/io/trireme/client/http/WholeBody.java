package io.trireme.client.http;

import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A response body that is waited for apart from its head. The JDK's limit for a request ends with
 * the head of the answer (until JDK 26, JDK-8208693): a server that dies in the middle of a body
 * would keep the caller waiting for ever.
 */
final class WholeBody implements BodySubscriber<WholeBody> {
    private static final int BYTES_MAX = 256 << 20;

    private final BodySubscriber<byte[]> bytes =
            BodySubscribers.limiting(BodySubscribers.ofByteArray(), BYTES_MAX);
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

    /**
     * Waits for the end of the body, and gives the exchange up when it does not come.
     *
     * @param deadline by {@link System#nanoTime}
     */
    byte[] await(long deadline) throws IOException, InterruptedException {
        var whole = bytes.getBody().toCompletableFuture();
        try {
            return whole.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            throw new HttpTimeoutException("timed out reading the response body");
        } catch (ExecutionException e) {
            throw new IOException("the response was interrupted: " + e.getCause().getMessage(), e);
        } finally {
            if (!whole.isDone()) {
                var _ = subscription.thenAccept(Flow.Subscription::cancel);
            }
        }
    }

    @Override
    public CompletionStage<WholeBody> getBody() {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        subscription.complete(newSubscription);
        bytes.onSubscribe(newSubscription);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        bytes.onNext(buffers);
    }

    @Override
    public void onError(Throwable failure) {
        bytes.onError(failure);
    }

    @Override
    public void onComplete() {
        bytes.onComplete();
    }
}
