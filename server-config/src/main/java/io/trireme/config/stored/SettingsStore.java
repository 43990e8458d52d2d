package io.trireme.config.stored;

import io.trireme.config.ClusterSettings;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;

import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The settings' keys in the store. Writes go over the quota, because a change may raise it. */
public record SettingsStore(Store store) {
    public static final Bytes CURRENT = Bytes.utf8("/trireme/settings/current");
    private static final String PROPOSED = "/trireme/settings/proposed/";

    /** All cluster settings after a change. */
    public record Stored(String change, Instant time, ClusterSettings settings) {}

    public record Version(Stored stored, Revision revision) {}

    public Optional<Version> find(Consistency consistency) {
        return read(KeyRange.single(CURRENT), consistency).stream().findFirst();
    }

    public Optional<Version> findProposed(String change) {
        return read(KeyRange.single(proposed(change)), Consistency.LINEARIZABLE).stream()
                .findFirst();
    }

    public void propose(Stored next) {
        store.commitOverQuota(Transaction.put(proposed(next.change()), encode(next)));
    }

    /** Returns whether the change is the current one. A late repetition changes nothing. */
    public boolean commit(String change) {
        findProposed(change)
                .ifPresent(next ->
                        store.commitOverQuota(
                                new Transaction(
                                        List.of(
                                                new Compare.ModRevision(
                                                        proposed(change), next.revision())),
                                        List.of(
                                                new Operation.Put(CURRENT, encode(next.stored())),
                                                new Operation.Delete(
                                                        KeyRange.single(proposed(change)), false)),
                                        List.of())));
        return find(Consistency.LINEARIZABLE)
                .filter(now -> now.stored().change().equals(change))
                .isPresent();
    }

    /** Does nothing if the version is no longer current. */
    public void replace(Version before, ClusterSettings settings) {
        var next = new Stored(before.stored().change(), before.stored().time(), settings);
        store.commitOverQuota(
                new Transaction(
                        List.of(new Compare.ModRevision(CURRENT, before.revision())),
                        List.of(new Operation.Put(CURRENT, encode(next))),
                        List.of()));
    }

    /** The changes in this server's copy of the store that were proposed and not committed. */
    public List<String> proposedBefore(Instant limit) {
        return read(KeyRange.prefix(Bytes.utf8(PROPOSED)), Consistency.SERIALIZABLE).stream()
                .map(Version::stored)
                .filter(one -> one.time().isBefore(limit))
                .map(Stored::change)
                .toList();
    }

    public void discard(String change) {
        store.commitOverQuota(Transaction.delete(KeyRange.single(proposed(change))));
    }

    private static Bytes proposed(String change) {
        return Bytes.utf8(PROPOSED + change);
    }

    private List<Version> read(KeyRange range, Consistency consistency) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(range).with(consistency)))
                .entries().stream().map(SettingsStore::decode).toList();
    }

    public static Version decode(KeyValue entry) {
        return new Version(
                JsonMapper.shared().readValue(entry.value().array(), Stored.class),
                entry.modified());
    }

    public static Bytes encode(Stored stored) {
        return Bytes.wrap(JsonMapper.shared().writeValueAsBytes(stored));
    }
}
