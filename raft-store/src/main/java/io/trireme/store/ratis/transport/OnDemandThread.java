package io.trireme.store.ratis.transport;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * A platform thread that runs tasks in order. It starts with the first task and ends when it is
 * idle, so it needs no closing and is never interrupted. Its owner bounds the queue.
 */
public final class OnDemandThread {
    private static final long IDLE_SECONDS = 10;

    private OnDemandThread() {}

    public static Executor named(String name) {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_SECONDS,
                SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name).factory());
    }
}
