package io.trireme.apiserver.registry.object;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The texts of a response's Warning headers, each once. Bounded; any thread may add. */
public final class Warnings {
    private static final int COUNT_MAX = 64;
    private static final ScopedValue<Warnings> CURRENT = ScopedValue.newInstance();

    private final Set<String> texts = new LinkedHashSet<>();

    /** The warnings of the request that this thread serves. */
    public static Warnings current() {
        return CURRENT.get();
    }

    /** Runs a request's handler with these as the current warnings. */
    public <T, X extends Throwable> T collect(ScopedValue.CallableOp<T, X> handler) throws X {
        return ScopedValue.where(CURRENT, this).call(handler);
    }

    public synchronized void add(String text) {
        if (texts.size() < COUNT_MAX) {
            texts.add(text);
        }
    }

    public synchronized List<String> texts() {
        return List.copyOf(texts);
    }
}
