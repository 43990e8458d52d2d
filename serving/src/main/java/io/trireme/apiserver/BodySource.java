package io.trireme.apiserver;

import io.trireme.api.codec.WatchItem;

import java.util.List;
import java.util.Optional;

/** The part of a streamed body that an event loop can send for its writer. */
@FunctionalInterface
public interface BodySource {
    /**
     * Takes the bytes that are ready. It runs on an event loop, so it must not block, and must
     * return little: about 64 KiB at most. An exception is rethrown on the writer's thread.
     *
     * @param onMore must be run, from any thread, once there is more to take. It does not block.
     * @return bytes that nobody modifies afterwards, possibly none; empty if the next step needs
     *     the writer's thread
     */
    Optional<byte[]> poll(Runnable onMore);

    /**
     * As {@link #poll}, for a reader in this process that takes a watch's objects as they are
     * stored.
     *
     * @return empty if the next step needs the writer's thread
     */
    default Optional<List<WatchItem>> pollStored(Runnable onMore) {
        return Optional.empty();
    }
}
