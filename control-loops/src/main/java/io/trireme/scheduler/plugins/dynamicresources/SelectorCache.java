package io.trireme.scheduler.plugins.dynamicresources;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import io.trireme.api.cel.DeviceSelector;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Compiled selectors. A compilation cannot be bounded or interrupted, so it runs on a platform
 * thread of its own, which exits when idle.
 */
final class SelectorCache {
    /** The total {@link #weight} of the cached selectors. */
    static final int WEIGHT_MAX = 512 * 1024;

    private static final int ENTRY_WEIGHT = 100;

    private final Executor compiler =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("device-selector-compiler").daemon().factory());
    private final Map<String, CompletableFuture<DeviceSelector>> compiling = new HashMap<>();
    private final Cache<String, CompletableFuture<DeviceSelector>> compiled =
            CacheBuilder.newBuilder()
                    .concurrencyLevel(1)
                    .maximumWeight(WEIGHT_MAX)
                    .<String, Object>weigher((expression, _) -> weight(expression))
                    .build();

    static int weight(String expression) {
        return ENTRY_WEIGHT + expression.length();
    }

    /** The future fails if the expression is invalid. */
    synchronized CompletableFuture<DeviceSelector> compile(String expression) {
        var selector = compiling.getOrDefault(expression, compiled.getIfPresent(expression));
        if (selector == null) {
            selector =
                    CompletableFuture.supplyAsync(
                            () -> DeviceSelector.compile(expression), compiler);
            compiling.put(expression, selector);
            var _ = selector.whenComplete((_, _) -> finish(expression));
        }
        return selector;
    }

    private synchronized void finish(String expression) {
        compiled.put(expression, compiling.remove(expression));
    }
}
