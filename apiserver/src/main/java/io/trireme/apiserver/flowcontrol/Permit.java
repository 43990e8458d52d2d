package io.trireme.apiserver.flowcontrol;

/** The capacity that a running request holds. It must be closed exactly once. */
@FunctionalInterface
public interface Permit extends AutoCloseable {
    Permit NONE = () -> {};

    @Override
    void close();
}
