package io.trireme.operations;

import io.trireme.config.loop.NextChange;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation.Put;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;

import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The operation's keys in the store. The plan has its own, since it is large and never changes. */
final class OperationStore {
    /** No Lease can have this name, so only a claim writes the fence's key. */
    static final String FENCE_NAME = "trireme:operation";

    static final String FENCE_NAMESPACE = "kube-system";

    private static final Bytes FENCE =
            Bytes.utf8("/trireme/fences/" + FENCE_NAMESPACE + "/" + FENCE_NAME);
    private static final Bytes STATE = Bytes.utf8("/trireme/operations/state");
    private static final Bytes PLAN = Bytes.utf8("/trireme/operations/plan");
    private static final Bytes PREVIOUS = Bytes.utf8("/trireme/operations/previous");

    private final Store store;
    private final String clusterId;
    private volatile Optional<StoredPlan> cached = Optional.empty();

    /**
     * @param revision of the state's key, also if that is another cluster's
     */
    record Version(Optional<Operation> operation, Revision revision) {}

    private record State(Operation.Header header, Progress progress) {}

    private record StoredPlan(String id, Plan plan) {}

    OperationStore(Store store, String clusterId) {
        this.store = store;
        this.clusterId = clusterId;
    }

    Version read(Consistency consistency) {
        while (true) {
            Optional<KeyValue> entry = find(STATE, consistency);
            Revision revision = entry.map(KeyValue::modified).orElse(Revision.ZERO);
            Optional<State> state =
                    entry.map(one -> decode(one, State.class))
                            .filter(one -> one.header().clusterId().equals(clusterId));
            if (state.isEmpty()) {
                return new Version(Optional.empty(), revision);
            }
            Operation.Header header = state.get().header();
            StoredPlan plan =
                    cached.filter(one -> one.id().equals(header.id())).orElseGet(this::readPlan);
            if (plan.id().equals(header.id())) {
                return new Version(
                        Optional.of(new Operation(header, plan.plan(), state.get().progress())),
                        revision);
            }
            // Both keys are written together, so the plan is of a newer operation.
            if (find(STATE, Consistency.SERIALIZABLE).equals(entry)) {
                throw new IllegalStateException("the stored plan is not that of the operation");
            }
        }
    }

    NextChange nextChange() {
        return NextChange.under(store, STATE);
    }

    private StoredPlan readPlan() {
        byte[] value = find(PLAN, Consistency.SERIALIZABLE).orElseThrow().value().array();
        try (var json = new GZIPInputStream(new ByteArrayInputStream(value))) {
            StoredPlan plan = JsonMapper.shared().readValue(json, StoredPlan.class);
            cached = Optional.of(plan);
            return plan;
        } catch (IOException e) {
            throw new UncheckedIOException("the stored plan is damaged", e);
        }
    }

    /** As plain JSON, a plan for thousands of machines would not fit into one log entry. */
    private static Bytes compress(StoredPlan plan) {
        var bytes = new ByteArrayOutputStream();
        try (var json = new GZIPOutputStream(bytes)) {
            json.write(JsonMapper.shared().writeValueAsBytes(plan));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    /** The operation before the current one, whose submitter may not have seen its end yet. */
    Optional<OperationStatus> findPrevious() {
        return find(PREVIOUS, Consistency.SERIALIZABLE)
                .map(one -> decode(one, OperationStatus.class));
    }

    /** Returns whether the version was still current. */
    boolean start(Version before, Operation next) {
        var writes = new ArrayList<io.trireme.store.Operation>();
        writes.add(put(STATE, new State(next.header(), next.progress())));
        writes.add(new Put(PLAN, compress(new StoredPlan(next.header().id(), next.plan()))));
        before.operation()
                .ifPresent(last -> writes.add(put(PREVIOUS, OperationStatus.of(last, ""))));
        return commit(before, writes).isPresent();
    }

    /** Returns the write's revision, or nothing if the version was no longer current. */
    Optional<Revision> update(Version before, Progress next) {
        Operation operation = before.operation().orElseThrow();
        var writes = new ArrayList<io.trireme.store.Operation>();
        writes.add(put(STATE, new State(operation.header(), next)));
        if (next.serial() != operation.progress().serial()) {
            writes.add(put(FENCE, next.serial()));
        }
        return commit(before, writes);
    }

    /** Over the quota, because an operation may be what raises it. */
    private Optional<Revision> commit(Version before, List<io.trireme.store.Operation> writes) {
        var outcome =
                store.commitOverQuota(
                        new Transaction(
                                List.of(new Compare.ModRevision(STATE, before.revision())),
                                writes,
                                List.of()));
        return outcome.succeeded() ? Optional.of(outcome.revision()) : Optional.empty();
    }

    private Optional<KeyValue> find(Bytes key, Consistency consistency) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(key).with(consistency)))
                .entries().stream().findFirst();
    }

    private static Put put(Bytes key, Object value) {
        return new Put(key, Bytes.utf8(JsonMapper.shared().writeValueAsString(value)));
    }

    private static <T> T decode(KeyValue entry, Class<T> type) {
        return JsonMapper.shared().readValue(entry.value().array(), type);
    }
}
