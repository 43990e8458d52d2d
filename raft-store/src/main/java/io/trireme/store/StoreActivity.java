package io.trireme.store;

/** A long operation that stopping a member would interrupt. Only the leader reports them. */
public enum StoreActivity {
    MEMBERSHIP_CHANGE,
    SNAPSHOT_TRANSFER
}
