package io.trireme.api.codec;

/** An event of a watch, on its way to the client's parser. */
public sealed interface WatchItem {
    /** An event as the wire has it, without its line feed. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Line(byte[] json) implements WatchItem {}

    /**
     * An event of the API server in the same process.
     *
     * @param json the object, which may be the watch cache's own array and must not be modified
     * @param revision its resourceVersion, which stored JSON lacks
     */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Stored(String type, byte[] json, long revision) implements WatchItem {}
}
