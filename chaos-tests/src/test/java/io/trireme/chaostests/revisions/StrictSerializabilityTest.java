package io.trireme.chaostests.revisions;

import static io.trireme.chaostests.revisions.StoreCall.Failure.COMPACTED;
import static io.trireme.chaostests.revisions.StoreCall.Failure.FUTURE_REVISION;
import static io.trireme.chaostests.revisions.StoreCall.Failure.LEASE_NOT_FOUND;
import static io.trireme.chaostests.revisions.StoreCall.Failure.REFUSED;
import static io.trireme.chaostests.revisions.StoreCall.Failure.UNKNOWN;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.trireme.chaostests.revisions.StoreCall.Response;
import io.trireme.chaostests.revisions.StoreCall.Result;
import io.trireme.chaostests.revisions.WatchHistory.Compacted;
import io.trireme.chaostests.revisions.WatchHistory.Opened;
import io.trireme.chaostests.revisions.WatchHistory.Told;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Handwritten histories with planted anomalies. Each begins with the key a at revision 2, and the
 * key b with the lease 7 at revision 3. Calls follow each other unless a test sets the time back.
 */
final class StrictSerializabilityTest {
    private static final String A = entry("a", "1", 2, 2, 1);
    private static final String B = entry("b", "2", 3, 3, 1) + " lease:7";
    private static final String NEW_A = entry("a", "x", 2, 4, 2);
    private static final String ALL = "key:'a' range_end:'z'";
    private static final Message PUT_A = put("key:'a' value:'x'");
    private static final Message REVOKE = parse(LeaseRevokeRequest.class, "ID:7");
    private static final Message PUT_A_DELETE_B =
            parse(
                    TxnRequest.class,
                    "success{request_put{key:'a' value:'x'}} success{request_delete_range{key:'b'}}");

    private final List<StoreCall> calls = new ArrayList<>();
    private final List<WatchHistory.Event> events = new ArrayList<>(List.of(new Opened("s", 2)));
    private final List<WatchHistory> otherWatches = new ArrayList<>();
    private long nanos;

    @BeforeEach
    void writeTwoKeys() {
        call(parse(LeaseGrantRequest.class, "ID:7 TTL:2"), at(1, LeaseGrantResponse.class, ""));
        call(put("key:'a' value:'1'"), stored(2));
        call(put("key:'b' value:'2' lease:7"), stored(3));
        watched("kv{" + A + "}", "kv{" + B + "}");
    }

    @Test
    void rangesWithLimitsAndOldRevisionsPass() {
        call(range(ALL), found(3, A, B));
        call(
                range(ALL + " limit:1"),
                at(3, RangeResponse.class, "kvs{" + A + "} count:2 more:true"));
        call(range(ALL + " count_only:true"), at(3, RangeResponse.class, "count:2"));
        call(range(ALL + " revision:2"), found(3, A));
        call(range(ALL + " serializable:true"), found(2, A));
        call(range(ALL + " revision:4"), FUTURE_REVISION);
        assertAnomalies();
    }

    @Test
    void rangeThatOmitsAKeyIsFound() {
        call(range(ALL), found(3, B));
        assertAnomalies("wrong response");
    }

    @Test
    void pageThatHidesItsRestIsFound() {
        call(range(ALL + " limit:1"), found(3, A));
        assertAnomalies("wrong response");
    }

    @Test
    void newKeyAtAnOldRevisionIsFound() {
        call(range(ALL + " revision:2"), found(3, A, B));
        assertAnomalies("wrong response");
    }

    @Test
    void staleReadIsFoundEvenIfItsKeyIsUnchanged() {
        call(range("key:'a'"), found(2, A));
        assertAnomalies("stale revision");
    }

    @Test
    void readDuringAWriteMayMissIt() {
        nanos -= 2;
        call(range(ALL), found(2, A));
        assertAnomalies();
    }

    @Test
    void readOfALaterWriteIsFound() {
        call(range("key:'a'"), found(4, NEW_A));
        call(PUT_A, stored(4));
        watched(updated(A, NEW_A));
        assertAnomalies("stale revision");
    }

    @Test
    void lostWriteIsFound() {
        call(PUT_A, stored(4));
        call(range(ALL), found(4, A, B));
        assertAnomalies("wrong changes");
    }

    @Test
    void wrongVersionIsFound() {
        call(PUT_A, stored(4));
        watched(updated(A, entry("a", "x", 2, 4, 1)));
        assertAnomalies("wrong changes");
    }

    @Test
    void writeSkewIsFound() {
        String request =
                "compare{key:'%s' target:MOD mod_revision:%d} success{request_delete_range{key:'%s'}}";
        String response = "succeeded:true responses{response_delete_range{header{} deleted:1}}";
        call(
                parse(TxnRequest.class, request.formatted("a", 2, "b")),
                at(4, TxnResponse.class, response));
        watched(deleted("b", B, 4));
        assertAnomalies();

        nanos -= 2;
        call(
                parse(TxnRequest.class, request.formatted("b", 3, "a")),
                at(5, TxnResponse.class, response));
        watched(deleted("a", A, 5));
        assertAnomalies("wrong response", "wrong changes");
    }

    @Test
    void twoDeletesOfOneEntryAreFound() {
        call(delete(ALL), at(4, DeleteRangeResponse.class, "deleted:2"));
        nanos -= 2;
        call(delete(ALL), at(4, DeleteRangeResponse.class, "deleted:2"));
        watched(deleted("a", A, 4), deleted("b", B, 4));
        assertAnomalies("revision created twice");
    }

    @Test
    void unknownTransactionMayBeAppliedNeverOrLate() {
        call(PUT_A_DELETE_B, UNKNOWN);
        call(range(ALL), found(3, A, B));
        assertAnomalies();

        watched(updated(A, NEW_A), deleted("b", B, 4));
        call(range(ALL), found(4, NEW_A));
        assertAnomalies();
    }

    @Test
    void halfOfAnUnknownTransactionIsFound() {
        call(PUT_A_DELETE_B, UNKNOWN);
        watched(updated(A, NEW_A));
        assertAnomalies("revision without a cause");
    }

    @Test
    void unknownWriteThatIsAppliedTwiceIsFound() {
        call(PUT_A, UNKNOWN);
        watched(updated(A, NEW_A), updated(NEW_A, entry("a", "x", 2, 5, 3)));
        assertAnomalies("revision without a cause");
    }

    @Test
    void unknownWriteBeforeItsStartIsFound() {
        call(range("key:'a'"), found(4, NEW_A));
        call(PUT_A, UNKNOWN);
        watched(updated(A, NEW_A));
        assertAnomalies("revision without a cause");
    }

    @Test
    void refusedWriteThatIsAppliedIsFound() {
        call(PUT_A, REFUSED);
        watched(updated(A, NEW_A));
        assertAnomalies("revision without a cause");
    }

    @Test
    void unknownDeleteIsKeptForTheRevisionThatOnlyItExplains() {
        String c = entry("c", "3", 5, 5, 1);
        call(delete("key:'b' range_end:'z'"), UNKNOWN);
        call(delete("key:'b'"), UNKNOWN);
        call(put("key:'c' value:'3'"), stored(5));
        watched(deleted("b", B, 4), "kv{" + c + "}", deleted("c", c, 6));
        assertAnomalies();
    }

    @Test
    void leaseMayExpireAfterItsTime() {
        nanos += TimeUnit.SECONDS.toNanos(2);
        watched(deleted("b", B, 4));
        call(REVOKE, LEASE_NOT_FOUND);
        call(range(ALL), found(4, A));
        assertAnomalies();
    }

    @Test
    void earlyExpiryIsFound() {
        watched(deleted("b", B, 4));
        call(range(ALL), found(4, A));
        assertAnomalies("revision without a cause");
    }

    @Test
    void expiryOfADetachedKeyIsFound() {
        String detached = entry("b", "x", 3, 4, 2);
        call(put("key:'b' value:'x'"), stored(4));
        watched(updated(B, detached), deleted("b", detached, 5));
        assertAnomalies("revision without a cause");
    }

    @Test
    void unknownRevocationMayDeleteTheKeys() {
        call(REVOKE, UNKNOWN);
        watched(deleted("b", B, 4));
        call(range(ALL), found(4, A));
        assertAnomalies();
    }

    @Test
    void revocationThatLeavesAKeyIsFound() {
        call(REVOKE, at(3, LeaseRevokeResponse.class, ""));
        assertAnomalies("key outlives its lease");
    }

    @Test
    void expiryThatLeavesAKeyIsFound() {
        nanos += TimeUnit.SECONDS.toNanos(2);
        call(REVOKE, LEASE_NOT_FOUND);
        call(range(ALL), found(3, A, B));
        watched(deleted("b", B, 4));
        assertAnomalies("key outlives its lease");
    }

    @Test
    void secondRevocationIsFound() {
        call(REVOKE, at(4, LeaseRevokeResponse.class, ""));
        watched(deleted("b", B, 4));
        assertAnomalies();

        call(REVOKE, at(4, LeaseRevokeResponse.class, ""));
        assertAnomalies("lease revoked twice");
    }

    @Test
    void lostLeaseIsFound() {
        call(put("key:'c' lease:7"), LEASE_NOT_FOUND);
        assertAnomalies("lease lost");
    }

    @Test
    void compactionRemovesOnlyOlderRevisions() {
        call(compact(3), UNKNOWN);
        call(range(ALL + " revision:2"), found(3, A));
        call(range(ALL + " revision:2"), COMPACTED);
        call(compact(3), COMPACTED);
        assertAnomalies();

        call(range(ALL + " revision:3"), COMPACTED);
        assertAnomalies("history lost without a compaction");
    }

    @Test
    void lostCompactionIsFound() {
        call(compact(3), at(3, CompactionResponse.class, ""));
        call(range(ALL + " revision:2"), found(3, A));
        assertAnomalies("compacted revision accepted");
    }

    @Test
    void wrongEndOfTheHistoryIsFound() {
        call(range(ALL + " revision:3"), FUTURE_REVISION);
        call(range(ALL + " revision:4"), found(3, A, B));
        assertAnomalies("past revision rejected as future", "future revision accepted");
    }

    @Test
    void onlyACompactionMayOvertakeAWatcher() {
        otherWatches.add(
                new WatchHistory(
                        "slow",
                        List.of(
                                new Opened("s", 2),
                                new Compacted(3),
                                new Opened("s", 3),
                                told("kv{" + B + "}"))));
        assertAnomalies("history lost without a compaction");

        call(compact(3), UNKNOWN);
        assertAnomalies();
    }

    @Test
    void wrongOrMissingPreviousValueIsFound() {
        call(PUT_A_DELETE_B, UNKNOWN);
        watched("kv{" + NEW_A + "}", deleted("b", A, 4));
        assertAnomalies("wrong previous value", "wrong previous value");
    }

    private void assertAnomalies(String... kinds) {
        var watches = new ArrayList<>(otherWatches);
        watches.add(new WatchHistory("watcher", events));
        var found = new StoreHistory(calls, watches, 10).violations();
        assertEquals(
                List.of(kinds),
                found.stream().map(line -> line.substring(0, line.indexOf(':'))).toList(),
                found::toString);
    }

    private void call(Message request, Result result) {
        calls.add(new StoreCall("client", "server", request, result, nanos, nanos + 1));
        nanos += 2;
    }

    private void watched(String... changes) {
        events.add(told(changes));
    }

    private static Told told(String... changes) {
        return new Told(
                Stream.of(changes).map(text -> new Change(parse(Event.class, text))).toList());
    }

    private static String entry(String key, String value, int created, int modified, int version) {
        return "key:'%s' value:'%s' create_revision:%d mod_revision:%d version:%d"
                .formatted(key, value, created, modified, version);
    }

    private static String updated(String previous, String entry) {
        return "kv{%s} prev_kv{%s}".formatted(entry, previous);
    }

    private static String deleted(String key, String previous, int revision) {
        return "type:DELETE kv{key:'%s' mod_revision:%d} prev_kv{%s}"
                .formatted(key, revision, previous);
    }

    private static Message range(String text) {
        return parse(RangeRequest.class, text);
    }

    private static Message put(String text) {
        return parse(PutRequest.class, text);
    }

    private static Message delete(String text) {
        return parse(DeleteRangeRequest.class, text);
    }

    private static Message compact(int revision) {
        return parse(CompactionRequest.class, "revision:" + revision);
    }

    private static Result stored(int revision) {
        return at(revision, PutResponse.class, "");
    }

    private static Result found(int revision, String... entries) {
        return at(
                revision,
                RangeResponse.class,
                "count:%d kvs{%s}".formatted(entries.length, String.join("} kvs{", entries)));
    }

    private static Result at(int revision, Class<? extends Message> type, String text) {
        return new Response(parse(type, "header{revision:%d} %s".formatted(revision, text)));
    }

    private static <T extends Message> T parse(Class<T> type, String text) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }
}
