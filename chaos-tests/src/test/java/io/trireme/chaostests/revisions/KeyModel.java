package io.trireme.chaostests.revisions;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A sequential model of etcd's KV service, which runs one request on the keys of one revision. It
 * shares no code with the store, and knows only the options that the workload uses.
 */
final class KeyModel {
    private final RevisionLog log;
    private final long next;
    private final NavigableMap<String, KeyValue> keys;
    private final List<Change> changes = new ArrayList<>();

    private KeyModel(RevisionLog log, long revision) {
        this.log = log;
        this.next = revision + 1;
        this.keys = new TreeMap<>(log.stateAt(revision));
    }

    /**
     * @param response without headers
     * @param changes of the next revision, in the order in which watches report them
     */
    record Effect(Message response, List<Change> changes) {}

    static boolean accepts(Message request) {
        return request instanceof RangeRequest
                || request instanceof PutRequest
                || request instanceof DeleteRangeRequest
                || request instanceof TxnRequest;
    }

    static Effect run(Message request, RevisionLog log, long revision) {
        var model = new KeyModel(log, revision);
        Message response =
                switch (request) {
                    case RangeRequest range -> model.range(range);
                    case PutRequest put -> model.put(put);
                    case DeleteRangeRequest delete -> model.delete(delete);
                    case TxnRequest transaction -> model.transaction(transaction);
                    default -> throw new IllegalArgumentException("not modelled: " + request);
                };
        return new Effect(response, model.changes);
    }

    private RangeResponse range(RangeRequest request) {
        var state = request.getRevision() == 0 ? keys : log.stateAt(request.getRevision());
        var found = select(state, request.getKey(), request.getRangeEnd());
        var response = RangeResponse.newBuilder().setCount(found.size());
        if (request.getCountOnly()) {
            return response.build();
        }
        long limit = request.getLimit() == 0 ? found.size() : request.getLimit();
        found.stream()
                .limit(limit)
                .map(entry ->
                        request.getKeysOnly() ? entry.toBuilder().clearValue().build() : entry)
                .forEach(response::addKvs);
        return response.setMore(found.size() > limit).build();
    }

    private PutResponse put(PutRequest request) {
        String key = request.getKey().toStringUtf8();
        var previous = Optional.ofNullable(keys.get(key));
        var entry =
                KeyValue.newBuilder()
                        .setKey(request.getKey())
                        .setValue(request.getValue())
                        .setLease(request.getLease())
                        .setCreateRevision(previous.map(KeyValue::getCreateRevision).orElse(next))
                        .setModRevision(next)
                        .setVersion(previous.map(KeyValue::getVersion).orElse(0L) + 1)
                        .build();
        keys.put(key, entry);
        changes.add(new Change(Event.newBuilder().setKv(entry).build()));
        var response = PutResponse.newBuilder();
        previous.filter(_ -> request.getPrevKv()).ifPresent(response::setPrevKv);
        return response.build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest request) {
        var found = select(keys, request.getKey(), request.getRangeEnd());
        for (KeyValue entry : found) {
            String key = entry.getKey().toStringUtf8();
            keys.remove(key);
            changes.add(new Change(next, key, Optional.empty()));
        }
        return DeleteRangeResponse.newBuilder()
                .setDeleted(found.size())
                .addAllPrevKvs(request.getPrevKv() ? found : List.of())
                .build();
    }

    private TxnResponse transaction(TxnRequest request) {
        boolean succeeded = request.getCompareList().stream().allMatch(this::holds);
        var response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (RequestOp part : succeeded ? request.getSuccessList() : request.getFailureList()) {
            var result = response.addResponsesBuilder();
            switch (part.getRequestCase()) {
                case REQUEST_RANGE -> result.setResponseRange(range(part.getRequestRange()));
                case REQUEST_PUT -> result.setResponsePut(put(part.getRequestPut()));
                case REQUEST_DELETE_RANGE ->
                        result.setResponseDeleteRange(delete(part.getRequestDeleteRange()));
                default -> throw new IllegalArgumentException("not modelled: " + part);
            }
        }
        return response.build();
    }

    private boolean holds(Compare compare) {
        if (compare.getResult() != Compare.CompareResult.EQUAL) {
            throw new IllegalArgumentException("not modelled: " + compare);
        }
        var entry =
                keys.getOrDefault(compare.getKey().toStringUtf8(), KeyValue.getDefaultInstance());
        return switch (compare.getTarget()) {
            case MOD -> entry.getModRevision() == compare.getModRevision();
            case VERSION -> entry.getVersion() == compare.getVersion();
            case VALUE -> entry.getVersion() > 0 && entry.getValue().equals(compare.getValue());
            default -> throw new IllegalArgumentException("not modelled: " + compare);
        };
    }

    private static List<KeyValue> select(
            NavigableMap<String, KeyValue> state, ByteString key, ByteString end) {
        String first = key.toStringUtf8();
        return List.copyOf(
                state.subMap(first, end.isEmpty() ? first + '\0' : end.toStringUtf8()).values());
    }
}
