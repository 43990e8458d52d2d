package io.trireme.store.ratis.leader;

import java.util.List;
import java.util.function.Supplier;

/**
 * Two instances of something that batches calls: one for virtual threads, one for platform threads.
 * A batch waits for the thread that sends the one before it. An elector runs on a platform thread
 * so that it needs no carrier, and must therefore not share that queue with requests.
 */
public final class ByThreadKind<T> {
    private final T virtual;
    private final T platform;

    public ByThreadKind(Supplier<T> factory) {
        virtual = factory.get();
        platform = factory.get();
    }

    /** The calling thread's instance. */
    public T current() {
        return Thread.currentThread().isVirtual() ? virtual : platform;
    }

    public List<T> both() {
        return List.of(virtual, platform);
    }

    /** Builds a thread of the calling thread's kind. */
    static Thread.Builder newThread() {
        return Thread.currentThread().isVirtual()
                ? Thread.ofVirtual()
                : Thread.ofPlatform().daemon();
    }
}
