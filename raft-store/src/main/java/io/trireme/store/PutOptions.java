package io.trireme.store;

import static java.util.Objects.requireNonNull;

/**
 * The options of a put.
 *
 * @param lease the lease to attach the key to; {@link LeaseId#NONE} for none
 * @param keepValue keeps the current value; rejected if the key does not exist
 * @param keepLease keeps the current lease; rejected if the key does not exist
 * @param previous returns the key's previous entry
 */
public record PutOptions(LeaseId lease, boolean keepValue, boolean keepLease, boolean previous) {
    public static final PutOptions NONE = new PutOptions(LeaseId.NONE, false, false, false);

    public PutOptions {
        requireNonNull(lease, "lease");
        if (keepLease && !lease.equals(LeaseId.NONE)) {
            throw new IllegalArgumentException(
                    "a put that keeps the current lease must not specify a lease");
        }
    }

    public static PutOptions leased(LeaseId lease) {
        return new PutOptions(lease, false, false, false);
    }

    public PutOptions withPrevious() {
        return new PutOptions(lease, keepValue, keepLease, true);
    }
}
