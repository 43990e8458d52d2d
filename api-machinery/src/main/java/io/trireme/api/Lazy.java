package io.trireme.api;

import static java.util.Objects.requireNonNull;

import java.util.function.Supplier;

/** A value that is computed once, by the first thread that needs it; other threads wait for it. */
public final class Lazy<T> implements Supplier<T> {
    /** Null once the value is there, so that what it refers to can be collected. */
    private Supplier<T> source;

    private volatile T value;

    public Lazy(Supplier<T> source) {
        this.source = source;
    }

    @Override
    public T get() {
        T known = value;
        return known != null ? known : compute();
    }

    private synchronized T compute() {
        if (value == null) {
            value = requireNonNull(source.get(), "value");
            source = null;
        }
        return value;
    }
}
