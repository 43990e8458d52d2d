package io.trireme.protection.volume;

import io.trireme.config.admin.RejectedException;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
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
import io.trireme.store.TransactionOutcome;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * What the store holds about volumes, as JSON below {@code /trireme/volumes/}. Any thread may use
 * it. Nothing is written before {@link ClusterVersion#VOLUME_COPIES}.
 */
record VolumeState(Store store, String clusterId) {
    static final String TASKS = "/trireme/volumes/tasks/";

    private static final String NODES = "/trireme/volumes/nodes/";
    private static final String CHECKS = "/trireme/volumes/checks/";
    private static final String PROBLEMS = "/trireme/volumes/problems";

    /** Each new task writes this key, so two that conflict cannot both begin. */
    private static final String LAST_TASK = "/trireme/volumes/last-task";

    record Stored<T>(T value, Revision revision) {}

    /** A node's volumes. A report from before a restore says nothing about the node. */
    record NodeReport(String clusterId, Map<String, Long> usedBytes) {}

    /**
     * A repository's last check.
     *
     * @param day since the epoch
     * @param failure empty if it passed
     */
    record Check(Repository repository, long day, String failure) {}

    record Problems(List<Problem> items) {}

    boolean isOn() {
        return store.clusterVersion().isAtLeast(ClusterVersion.VOLUME_COPIES);
    }

    /** As a quorum confirms them, oldest change first. */
    List<Stored<VolumeTask>> storedTasks() {
        return read(TASKS, VolumeTask.class, Consistency.LINEARIZABLE).values().stream()
                .sorted(Comparator.comparing(Stored::revision))
                .toList();
    }

    List<VolumeTask> tasks() {
        return storedTasks().stream().map(Stored::value).toList();
    }

    /** The active tasks that this cluster has begun. */
    List<VolumeTask> ownTasks() {
        return tasks().stream()
                .filter(task -> task.active() && task.clusterId().equals(clusterId))
                .toList();
    }

    Optional<Stored<VolumeTask>> findTask(String id) {
        return Optional.ofNullable(
                read(TASKS + id, VolumeTask.class, Consistency.LINEARIZABLE).get(""));
    }

    /** Returns whether the task was still as it had been read. */
    boolean replace(Stored<VolumeTask> read, VolumeTask next) {
        return commit(TASKS + next.id(), read.revision(), List.of(put(TASKS + next.id(), next)));
    }

    /** Changes a task if it is active. */
    void update(String id, UnaryOperator<VolumeTask> change) {
        while (true) {
            Optional<Stored<VolumeTask>> read = findTask(id).filter(one -> one.value().active());
            if (read.isEmpty()) {
                return;
            }
            VolumeTask next = change.apply(read.get().value());
            if (next.equals(read.get().value()) || replace(read.get(), next)) {
                return;
            }
        }
    }

    /** Stores a task, unless one of its volumes has an active one. Returns the one that runs. */
    VolumeTask begin(VolumeTask task) {
        while (true) {
            Revision last =
                    read(LAST_TASK, String.class, Consistency.LINEARIZABLE).values().stream()
                            .map(Stored::revision)
                            .findFirst()
                            .orElse(Revision.ZERO);
            Optional<VolumeTask> other =
                    tasks().stream().filter(one -> one.active() && one.overlaps(task)).findFirst();
            if (other.isPresent()) {
                return other.get();
            } else if (commit(
                    LAST_TASK,
                    last,
                    List.of(put(LAST_TASK, task.id()), put(TASKS + task.id(), task)))) {
                return task;
            }
        }
    }

    void removeTask(String id) {
        delete(TASKS + id);
    }

    /**
     * By node, the used bytes of its volumes; only the nodes that have reported to this cluster.
     */
    Map<String, Map<String, Long>> usage() {
        var usage = new TreeMap<String, Map<String, Long>>();
        read(NODES, NodeReport.class, Consistency.SERIALIZABLE)
                .forEach((node, report) -> {
                    if (report.value().clusterId().equals(clusterId)) {
                        usage.put(node, report.value().usedBytes());
                    }
                });
        return usage;
    }

    void report(String node, Map<String, Long> usedBytes) {
        putIfChanged(NODES + node, new NodeReport(clusterId, new TreeMap<>(usedBytes)));
    }

    void retainNodes(Predicate<String> exists) {
        read(NODES, NodeReport.class, Consistency.SERIALIZABLE).keySet().stream()
                .filter(exists.negate())
                .forEach(node -> delete(NODES + node));
    }

    List<Check> checks() {
        return read(CHECKS, Check.class, Consistency.SERIALIZABLE).values().stream()
                .map(Stored::value)
                .toList();
    }

    List<Check> failedChecks() {
        return checks().stream().filter(check -> !check.failure().isEmpty()).toList();
    }

    Optional<Check> findCheck(Repository repository) {
        return Optional.ofNullable(
                        read(CHECKS + repository.path(), Check.class, Consistency.SERIALIZABLE)
                                .get(""))
                .map(Stored::value);
    }

    void setCheck(Check check) {
        putIfChanged(CHECKS + check.repository().path(), check);
    }

    void removeCheck(Repository repository) {
        delete(CHECKS + repository.path());
    }

    /** As the Raft leader has last found them. It needs no quorum. */
    List<Problem> problems() {
        return read(PROBLEMS, Problems.class, Consistency.SERIALIZABLE).values().stream()
                .flatMap(stored -> stored.value().items().stream())
                .toList();
    }

    void setProblems(List<Problem> problems) {
        if (!problems.equals(problems())) {
            putIfChanged(PROBLEMS, new Problems(problems));
        }
    }

    /** By the rest of their keys. */
    private <T> SortedMap<String, Stored<T>> read(
            String prefix, Class<T> type, Consistency consistency) {
        var values = new TreeMap<String, Stored<T>>();
        for (KeyValue entry : entries(KeyRange.prefix(Bytes.utf8(prefix)), consistency)) {
            values.put(
                    entry.key().toUtf8().substring(prefix.length()),
                    new Stored<>(
                            ServerReports.JSON.readValue(entry.value().array(), type),
                            entry.modified()));
        }
        return values;
    }

    private List<KeyValue> entries(KeyRange keys, Consistency consistency) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(keys).with(consistency)))
                .entries();
    }

    private void putIfChanged(String key, Record value) {
        Operation.Put put = put(key, value);
        if (entries(KeyRange.single(put.key()), Consistency.SERIALIZABLE).stream()
                .noneMatch(entry -> entry.value().equals(put.value()))) {
            store.commitOverQuota(Transaction.put(put.key(), put.value()));
        }
    }

    private void delete(String key) {
        var range = KeyRange.single(Bytes.utf8(key));
        if (!entries(range, Consistency.SERIALIZABLE).isEmpty()) {
            store.commitOverQuota(Transaction.delete(range));
        }
    }

    private boolean commit(String key, Revision expected, List<Operation> writes) {
        TransactionOutcome outcome =
                store.commitOverQuota(
                        new Transaction(
                                List.of(new Compare.ModRevision(Bytes.utf8(key), expected)),
                                writes,
                                List.of()));
        if (outcome.refusal().isPresent()) {
            throw new StoreException.Unavailable("the store refused a volume's task");
        }
        return outcome.succeeded();
    }

    private Operation.Put put(String key, Object value) {
        if (!isOn()) {
            throw new RejectedException(
                    "volumes can be copied and moved once all servers are upgraded");
        }
        return new Operation.Put(
                Bytes.utf8(key),
                Bytes.utf8(ServerReports.JSON.writeValueAsString(value)),
                PutOptions.leased(LeaseId.NONE));
    }
}
