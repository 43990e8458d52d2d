package io.trireme.protection.encryption;

import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.cache.StorePages;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.Watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One pass over the stored values, after which all have the provider that a keyring prescribes. A
 * value that changes during the pass needs no rewrite, because its writer used that keyring.
 *
 * @param store the store without decryption
 */
record Rewrite(Store store, Codec codec) {
    private static final int PAGE_ENTRIES = 64;
    private static final long PAGE_BYTES = 256 << 10;
    private static final int REPORTED_MAX = 20;
    private static final PutOptions KEEP_LEASE = new PutOptions(LeaseId.NONE, false, true, false);

    /** Returns the first keys that cannot be decrypted. */
    List<String> run() {
        var undecryptable = new ArrayList<String>();
        Optional<KeyRange> rest = Optional.of(range());
        while (rest.isPresent()) {
            var request = RangeRequest.of(rest.get()).withLimit(PAGE_ENTRIES).uncounted();
            var page = (RangeOutcome.Found) store.range(request.withPageBytes(PAGE_BYTES));
            var writes = new ArrayList<Operation>();
            for (KeyValue entry : page.entries()) {
                if (!codec.isCurrent(entry.key(), entry.value())) {
                    Optional<Bytes> plain = codec.decrypt(entry.key(), entry.value());
                    if (plain.isPresent()) {
                        writes.add(write(entry, plain.get()));
                    } else if (undecryptable.size() < REPORTED_MAX) {
                        undecryptable.add(entry.key().toUtf8());
                    }
                }
            }
            commit(writes);
            rest = StorePages.rest(rest.get(), page);
        }
        return undecryptable;
    }

    private KeyRange range() {
        return codec.keyring().configuredKeys().isEmpty()
                ? new KeyRange(Rule.SECRETS, Rule.LIKE_SECRETS.prefixEnd())
                : KeyRange.prefix(Bytes.utf8(StorageKeys.ROOT));
    }

    private Operation write(KeyValue entry, Bytes plain) {
        var put = new Operation.Put(entry.key(), codec.encrypt(entry.key(), plain), KEEP_LEASE);
        return new Operation.Nested(
                new Transaction(
                        List.of(new Compare.ModRevision(entry.key(), entry.modified())),
                        List.of(put),
                        List.of()));
    }

    private void commit(List<Operation> writes) {
        var unchanged = new Compare.ModRevision(Keyring.KEY, codec.revision());
        if (!writes.isEmpty()
                && !store.commit(new Transaction(List.of(unchanged), writes, List.of()))
                        .succeeded()) {
            throw new StoreException.Unavailable("the keyring changed during the rewrite");
        }
    }

    /** Whether the history proves that no protected key was written before the keyring. */
    boolean isFirstWrite() throws InterruptedException {
        try (Watch watch = store.watch(range(), Revision.INITIAL)) {
            while (watch.poll(Duration.ofSeconds(1))
                    instanceof Watch.Events(var events, var progress)) {
                for (var event : events) {
                    if (codec.revision().isAfter(event.revision()) && codec.protects(event.key())) {
                        return false;
                    }
                }
                if (!codec.revision().isAfter(progress)) {
                    return true;
                }
            }
            return false;
        }
    }
}
