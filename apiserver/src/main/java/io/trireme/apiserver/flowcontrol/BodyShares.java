package io.trireme.apiserver.flowcontrol;

import java.util.HashMap;
import java.util.Map;

/**
 * The bytes of large request bodies that the flows of one priority level hold, queued or executing.
 * The HTTP server has one budget of 128 MiB for all bodies, and seats alone would let a few dozen
 * slow requests of one flow use it up. Not thread-safe.
 */
final class BodyShares {
    /** A body up to this size is not counted: seats and queue lengths bound those well enough. */
    static final int SMALL_BYTES_MAX = 16 << 10;

    private static final long FLOW_BYTES_MAX = 32 << 20;
    private static final long LEVEL_BYTES_MAX = 48 << 20;

    private final Map<Long, Long> bytesByFlow = new HashMap<>();
    private long levelBytes;

    /** Returns false, and counts nothing, if the flow or the level would exceed its share. */
    boolean add(long flowHash, int bytes) {
        long flowBytes = bytesByFlow.getOrDefault(flowHash, 0L) + bytes;
        if (flowBytes > FLOW_BYTES_MAX || levelBytes + bytes > LEVEL_BYTES_MAX) {
            return false;
        }
        bytesByFlow.put(flowHash, flowBytes);
        levelBytes += bytes;
        return true;
    }

    void remove(long flowHash, int bytes) {
        bytesByFlow.computeIfPresent(flowHash, (_, held) -> held == bytes ? null : held - bytes);
        levelBytes -= bytes;
    }
}
