package io.trireme.common.loop;

/** Work that may block, and that an interrupt ends. */
@FunctionalInterface
public interface Work {
    void run() throws InterruptedException;
}
