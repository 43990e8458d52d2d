package io.trireme.store;

/**
 * A key with one version of its value.
 *
 * @param created the revision that created the key
 * @param modified the revision that wrote this value
 * @param version the number of writes since the key was created, starting at 1
 * @param lease the lease that the key is attached to, or {@link LeaseId#NONE}
 */
public record KeyValue(
        Bytes key, Bytes value, Revision created, Revision modified, long version, LeaseId lease) {
    private static final int OVERHEAD_BYTES = 128;

    /** Creates an entry without a lease. */
    public KeyValue(Bytes key, Bytes value, Revision created, Revision modified, long version) {
        this(key, value, created, modified, version, LeaseId.NONE);
    }

    /** The approximate size in memory. */
    public long sizeBytes() {
        return (long) OVERHEAD_BYTES + key.sizeBytes() + value.sizeBytes();
    }

    /** A copy with an empty value, for keys-only reads. */
    public KeyValue withoutValue() {
        return new KeyValue(key, Bytes.EMPTY, created, modified, version, lease);
    }
}
