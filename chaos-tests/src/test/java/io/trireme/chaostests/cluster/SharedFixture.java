package io.trireme.chaostests.cluster;

import org.junit.jupiter.api.extension.ExtensionContext;

import java.util.function.Supplier;

/**
 * The one cluster that test classes share at a time. A second, idle one would take a good part of a
 * small machine. {@link FixtureOrder} runs the users of each cluster in a row.
 */
public final class SharedFixture {
    private static final ExtensionContext.Namespace STORE =
            ExtensionContext.Namespace.create(SharedFixture.class);
    private static final String KEY = "fixture";

    private SharedFixture() {}

    /** Returns the running fixture, or replaces one of another type. JUnit closes the last one. */
    public static synchronized <T extends AutoCloseable> T of(
            ExtensionContext context, Class<T> type, Supplier<T> start) {
        var store = context.getRoot().getStore(STORE);

        if (!type.isInstance(store.get(KEY))) {
            stop(context);
        }
        return store.getOrComputeIfAbsent(KEY, _ -> start.get(), type);
    }

    /** Stops the running fixture, if there is one. */
    public static synchronized void stop(ExtensionContext context) {
        AutoCloseable running = context.getRoot().getStore(STORE).remove(KEY, AutoCloseable.class);
        if (running != null) {
            try {
                running.close();
            } catch (Exception e) {
                throw new IllegalStateException("cannot stop the shared cluster", e);
            }
        }
    }
}
