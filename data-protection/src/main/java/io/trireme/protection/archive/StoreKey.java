package io.trireme.protection.archive;

import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;

import java.util.List;
import java.util.Optional;

/** A key of the store through which the servers' archives coordinate. Its writes pass the quota. */
record StoreKey(Store store, Bytes key) {
    static final Bytes PREFIX = Bytes.utf8("/trireme/archive/");

    StoreKey(Store store, String name) {
        this(store, Bytes.utf8(PREFIX.toUtf8() + name));
    }

    /** As this member has it, which needs no quorum. */
    Optional<KeyValue> find() {
        return find(Consistency.SERIALIZABLE);
    }

    Optional<KeyValue> find(Consistency consistency) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(key).with(consistency)))
                .entries().stream().findFirst();
    }

    /** The value as this member has it; empty if the key is missing. */
    String text() {
        return find().map(entry -> entry.value().toUtf8()).orElse("");
    }

    Revision put(String value) {
        return store.commitOverQuota(Transaction.put(key, Bytes.utf8(value))).revision();
    }

    /**
     * Returns the revision of the write; empty if the key was not last written at {@code expected}.
     */
    Optional<Revision> replace(Revision expected, String value, LeaseId lease) {
        TransactionOutcome outcome =
                store.commitOverQuota(
                        new Transaction(
                                List.of(new Compare.ModRevision(key, expected)),
                                List.of(
                                        new Operation.Put(
                                                key, Bytes.utf8(value), PutOptions.leased(lease))),
                                List.of()));
        return outcome.succeeded() && outcome.refusal().isEmpty()
                ? Optional.of(outcome.revision())
                : Optional.empty();
    }
}
