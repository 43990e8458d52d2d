package io.trireme.benchmarks.api;

import io.netty.buffer.ByteBuf;

import java.util.Optional;
import java.util.function.Consumer;

/** Splits a watch's response into events, wherever its parts end. For one thread. */
interface WatchEvents {
    /** Passes on each event that this part completes. The consumer must read it at once. */
    void split(ByteBuf part, Consumer<ByteBuf> consumer);

    /** The resourceVersion of the last whole event. */
    Optional<String> findLastVersion();
}
