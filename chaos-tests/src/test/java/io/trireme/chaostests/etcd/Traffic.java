package io.trireme.chaostests.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.trireme.chaostests.revisions.StoreCall;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The random requests of all clients of a workload. The clients share what they have seen, so that
 * they compete for the same keys, leases and revisions. Each value is written once. Thread-safe.
 */
final class Traffic {
    /** A transaction may write a key only once, so each of its parts gets a group of its own. */
    private static final int GROUPS = 4;

    private static final int KEYS_PER_GROUP = 3;

    /** Keys that only puts with a lease write, so that many last until their lease expires. */
    private static final int LEASED_KEYS = 20;

    private static final int RECENT_LEASES = 6;
    private static final int LEASE_SECONDS = 2;

    private final String prefix;
    private final long start;
    private final LongSupplier watched;
    private final RandomGenerator random;
    private final Map<ByteString, KeyValue> lastRead = new HashMap<>();
    private final List<Long> leases = new ArrayList<>();
    private long revision;
    private long compacted;
    private long sequence;

    /**
     * @param start the store's revision before the workload
     * @param watched the revision of the fastest watcher. Compactions stop there: they overtake the
     *     other watchers, but the check needs every change from at least one.
     */
    Traffic(String prefix, long start, LongSupplier watched, RandomGenerator random) {
        this.prefix = prefix;
        this.start = start;
        this.watched = watched;
        this.random = random;
        this.revision = start;
    }

    synchronized Message next() {
        int percent = random.nextInt(100);
        if (percent < 22) {
            return range().build();
        } else if (percent < 26) {
            return range().setSerializable(true).build();
        } else if (percent < 38) {
            return range().setRevision(revisionToRead()).build();
        } else if (percent < 52) {
            return put(anyKey()).build();
        } else if (percent < 78) {
            return transaction();
        } else if (percent < 85) {
            return delete(random.nextInt(GROUPS));
        } else if (percent < 98) {
            return leaseRequest();
        }
        long target = watched.getAsLong() - (random.nextBoolean() ? 0 : random.nextInt(40));
        return target > start
                ? CompactionRequest.newBuilder()
                        .setRevision(target)
                        .setPhysical(random.nextInt(4) == 0)
                        .build()
                : range().build();
    }

    synchronized void observe(StoreCall call) {
        if (!call.isAcknowledged()) {
            return;
        }
        revision = Math.max(revision, call.revision());
        switch (call.request()) {
            case LeaseGrantRequest grant -> leases.add(grant.getID());
            case CompactionRequest compaction ->
                    compacted = Math.max(compacted, compaction.getRevision());
            case RangeRequest range when range.getRevision() == 0 ->
                    ((RangeResponse) call.response())
                            .getKvsList()
                            .forEach(entry -> lastRead.put(entry.getKey(), entry));
            default -> {}
        }
    }

    private RangeRequest.Builder range() {
        if (random.nextInt(3) == 0) {
            return Requests.get(anyKey()).toBuilder();
        }
        int detail = random.nextInt(10);
        return Requests.list(random.nextBoolean() ? prefix : group(random.nextInt(GROUPS)))
                .toBuilder()
                .setLimit(random.nextBoolean() ? 0 : random.nextInt(1, 6))
                .setKeysOnly(detail == 0)
                .setCountOnly(detail == 1);
    }

    /** Prefers both ends of the readable history. */
    private long revisionToRead() {
        long chosen =
                switch (random.nextInt(4)) {
                    case 0 -> compacted + random.nextInt(-1, 2);
                    case 1 -> revision + random.nextInt(3);
                    default -> revision - random.nextInt(30);
                };
        return Math.max(start, chosen);
    }

    private PutRequest.Builder put(String key) {
        return Requests.put(key, "value-" + ++sequence).toBuilder().setPrevKv(random.nextBoolean());
    }

    private DeleteRangeRequest delete(int group) {
        var delete =
                DeleteRangeRequest.newBuilder()
                        .setKey(Requests.bytes(key(group)))
                        .setPrevKv(random.nextBoolean());
        if (random.nextBoolean()) {
            delete.setRangeEnd(Requests.endOfPrefix(group(group)));
        }
        return delete.build();
    }

    private TxnRequest transaction() {
        return TxnRequest.newBuilder()
                .addAllCompare(Stream.generate(this::compare).limit(random.nextInt(3)).toList())
                .addAllSuccess(branch(random.nextInt(1, GROUPS + 1)))
                .addAllFailure(branch(random.nextInt(2)))
                .build();
    }

    private Compare compare() {
        var key = Requests.bytes(anyKey());
        var seen = lastRead.getOrDefault(key, KeyValue.getDefaultInstance());
        var compare = Compare.newBuilder().setKey(key).setResult(Compare.CompareResult.EQUAL);
        switch (random.nextInt(4)) {
            case 0 -> compare.setTarget(Compare.CompareTarget.VALUE).setValue(seen.getValue());
            case 1 ->
                    compare.setTarget(Compare.CompareTarget.VERSION).setVersion(random.nextInt(2));
            default ->
                    compare.setTarget(Compare.CompareTarget.MOD)
                            .setModRevision(seen.getModRevision());
        }
        return compare.build();
    }

    /** Writes and one read, in random order. */
    private List<RequestOp> branch(int writes) {
        var parts = new ArrayList<RequestOp>();
        parts.add(RequestOp.newBuilder().setRequestRange(range()).build());
        int first = random.nextInt(GROUPS);
        for (int i = 0; i < writes; i++) {
            int group = (first + i) % GROUPS;
            var part = RequestOp.newBuilder();
            parts.add(
                    random.nextInt(5) == 0
                            ? part.setRequestDeleteRange(delete(group)).build()
                            : part.setRequestPut(put(key(group))).build());
        }
        Collections.shuffle(parts, random);
        return parts;
    }

    private Message leaseRequest() {
        int choice = random.nextInt(10);
        if (choice < 2 || leases.isEmpty()) {
            // The start revision keeps the ids apart from those of earlier workloads.
            return LeaseGrantRequest.newBuilder()
                    .setID((start << 32) + ++sequence)
                    .setTTL(LEASE_SECONDS)
                    .build();
        }
        long lease = leases.reversed().get(random.nextInt(Math.min(RECENT_LEASES, leases.size())));
        if (choice == 2) {
            return LeaseRevokeRequest.newBuilder().setID(lease).build();
        }
        return put(choice < 5 ? anyKey() : prefix + "leased/" + random.nextInt(LEASED_KEYS))
                .setLease(lease)
                .build();
    }

    private String anyKey() {
        return key(random.nextInt(GROUPS));
    }

    private String key(int group) {
        return group(group) + random.nextInt(KEYS_PER_GROUP);
    }

    private String group(int group) {
        return prefix + group + "/";
    }
}
