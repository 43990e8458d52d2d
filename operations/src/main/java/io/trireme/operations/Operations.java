package io.trireme.operations;

import io.trireme.config.admin.RejectedException;
import io.trireme.config.loop.NextChange;
import io.trireme.operations.OperationStore.Version;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts, controls and advances the cluster's operation. Any server may do so, at any time. */
public final class Operations implements TaskSource {
    private static final Logger log = LoggerFactory.getLogger(Operations.class);
    private static final int TEXT_MAX = 2000;

    private final OperationStore stored;
    private final String clusterId;
    private final ClusterState cluster;
    private final List<OperationKind> kinds;
    private final InstantSource clock;

    /**
     * @param allowDowntime whether a cluster of one or two servers may stop them
     */
    public record Request(String kind, Map<String, String> parameters, boolean allowDowntime) {}

    /**
     * @param digest that of the plan which was confirmed
     */
    public record Submission(String id, Request request, String digest) {}

    /** An operator's intervention. */
    public enum Control {
        PAUSE,
        RESUME,
        ABORT,
        ABANDON
    }

    public Operations(
            Store store,
            String clusterId,
            ClusterState cluster,
            List<OperationKind> kinds,
            InstantSource clock) {
        this.stored = new OperationStore(store, clusterId);
        this.clusterId = clusterId;
        this.cluster = cluster;
        this.kinds = List.copyOf(kinds);
        this.clock = clock;
    }

    /** The current or last operation in this server's copy of the store; needs no quorum. */
    public Optional<Operation> find() {
        return stored.read(Consistency.SERIALIZABLE).operation();
    }

    /** Like {@link #find}, for the cluster's status. It does not poll the other servers. */
    public Optional<OperationStatus> findStatus() {
        return find().map(operation -> OperationStatus.of(operation, ""));
    }

    /**
     * @param id empty for the current or last operation
     */
    Optional<OperationStatus> readStatus(String id) throws InterruptedException {
        Optional<Operation> current =
                findConfirmed().filter(one -> id.isEmpty() || one.header().id().equals(id));
        if (current.isEmpty()) {
            return stored.findPrevious().filter(one -> one.id().equals(id));
        }
        boolean running = current.get().progress().current().running();
        return Optional.of(
                OperationStatus.of(
                        current.get(), running ? "" : findObstacle(current.get()).orElse("")));
    }

    /** Like {@link #find}, and confirmed by a quorum. */
    public Optional<Operation> findConfirmed() {
        return stored.read(Consistency.LINEARIZABLE).operation();
    }

    /**
     * @throws RejectedException if the operation cannot start
     */
    public Plan plan(Request request) throws IOException, InterruptedException {
        requireIdle(findConfirmed());
        Plan plan = kind(request).plan(request.parameters(), cluster);
        if (plan.stopsServers() && !cluster.survivesStop() && !request.allowDowntime()) {
            throw new RejectedException(
                    "with fewer than three servers, the API is down while one restarts, and fenced pods may stop; pass --allow-downtime to accept that");
        }
        return plan;
    }

    /**
     * Starts an operation, unless that submission has started it already.
     *
     * @throws RejectedException if it cannot start
     */
    public void submit(Submission submission, String user)
            throws IOException, InterruptedException {
        Version before = stored.read(Consistency.LINEARIZABLE);
        if (has(before, submission.id())) {
            return;
        }
        requireIdle(before.operation());
        Request request = submission.request();
        Plan plan = plan(request);
        if (plan.steps().isEmpty() || !plan.digest().equals(submission.digest())) {
            throw new RejectedException(
                    "the cluster has changed since the plan was made; try again");
        }
        before.operation().ifPresent(ended -> kinds.forEach(kind -> kind.recordEnd(ended)));
        kind(request).prepare(request.parameters(), plan);
        var header =
                new Operation.Header(
                        submission.id(), clusterId, user, clock.instant(), request.allowDowntime());
        if (stored.start(before, new Operation(header, plan, Progress.START))) {
            log.atInfo()
                    .addKeyValue("operation", plan.summary())
                    .addKeyValue("user", user)
                    .log("operation started");
        } else if (!has(stored.read(Consistency.LINEARIZABLE), submission.id())) {
            throw new RejectedException(
                    "another operation has just started; see `trireme operation status`");
        }
    }

    private boolean has(Version version, String id) {
        return version.operation().filter(one -> one.header().id().equals(id)).isPresent()
                || stored.findPrevious().filter(one -> one.id().equals(id)).isPresent();
    }

    private OperationKind kind(Request request) {
        return kinds.stream()
                .filter(kind -> kind.name().equals(request.kind()))
                .findFirst()
                .orElseThrow(() ->
                        new RejectedException("this build has no operation " + request.kind()));
    }

    private static void requireIdle(Optional<Operation> last) {
        if (last.filter(Operation::active).isPresent()) {
            throw new RejectedException(
                    "one operation runs at a time, and this has not ended: %s; see `trireme operation --help`"
                            .formatted(OperationStatus.of(last.get(), "").describe()));
        }
    }

    /**
     * @throws RejectedException if no operation is active, or it cannot be undone
     */
    public void control(Control control, String user) {

        while (true) {
            Version before = stored.read(Consistency.LINEARIZABLE);
            Operation operation =
                    before.operation()
                            .filter(Operation::active)
                            .orElseThrow(
                                    () -> new RejectedException("no operation is in progress"));
            if (update(before, operation.transitions().after(control, user)).isPresent()) {
                return;
            }
        }
    }

    @Override
    public Optional<Claim> claim(Task.Place place, String machine) throws InterruptedException {
        Version before = stored.read(Consistency.LINEARIZABLE);
        Optional<Task> task =
                before.operation()
                        .flatMap(Operation::findTask)
                        .filter(one -> one.runsAt(place, machine));
        if (task.isEmpty()) {
            return Optional.empty();
        }
        Operation operation = before.operation().get();
        Progress now = operation.progress();
        if ((now.paused() && !now.current().running())
                || operation.transitions().isSkipped(cluster)
                || (!now.aborting() && findObstacle(operation).isPresent())) {
            return Optional.empty();
        }
        Progress next = operation.transitions().claim();
        return update(before, next)
                .filter(_ -> next.current().running())
                .map(token ->
                        new Claim(
                                operation.header().id(), next.serial(), token.value(), task.get()));
    }

    @Override
    public boolean report(Report report) {
        String text = printable(report.text());
        while (true) {
            Version before = stored.read(Consistency.LINEARIZABLE);
            Optional<Transitions> state =
                    before.operation()
                            .filter(one -> isOpen(one, report))
                            .map(Operation::transitions);
            if (state.isEmpty()) {
                return false;
            }
            Progress now = state.get().now();
            Progress next =
                    switch (report.result()) {
                        case RUNNING -> text.isEmpty() ? now : state.get().describe(text);
                        case DONE -> state.get().done();
                        case FAILED -> state.get().fail(text);
                    };
            if (next.equals(now) || update(before, next).isPresent()) {
                return !now.aborting();
            }
        }
    }

    /** Fails a machine's next task because the machine has no runner. */
    void decline(String machine, String reason) {
        Version before = stored.read(Consistency.LINEARIZABLE);
        before.operation()
                .filter(one -> !one.progress().current().running() && !one.progress().paused())
                .filter(one ->
                        one.findTask()
                                .filter(task -> task.runsAt(Task.Place.HOST, machine))
                                .isPresent())
                .map(one -> one.transitions().fail(refusal(one.findTask().orElseThrow(), reason)))
                .ifPresent(next -> update(before, next));
    }

    private static String refusal(Task task, String reason) {
        String manualWay = task.arguments().get(Task.MANUAL_WAY);
        return task.machine()
                + " cannot do this: "
                + printable(reason)
                + (manualWay == null ? "" : "; " + manualWay);
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_MAX))
                .replaceAll("[\\p{Cc}&&[^\\n]]", " ");
    }

    /** Whether a report is on the claim that is valid. */
    static boolean isOpen(Operation operation, Report report) {
        return operation.header().id().equals(report.operation())
                && operation.progress().serial() == report.serial()
                && operation.progress().current().running();
    }

    /** Why the current task would cost the quorum. */
    Optional<String> findObstacle(Operation operation) throws InterruptedException {
        Optional<Task> task = operation.findTask().filter(Task::stopsServer);
        if (task.isEmpty() || (operation.header().allowsDowntime() && !cluster.survivesStop())) {
            return Optional.empty();
        }
        String server = task.get().machine();
        return cluster.findStopObstacle(server).map(why -> server + " cannot stop yet. " + why);
    }

    NextChange nextChange() {
        return stored.nextChange();
    }

    Version readLocal() {
        return stored.read(Consistency.SERIALIZABLE);
    }

    Optional<Revision> update(Version before, Progress next) {
        Optional<Revision> revision = stored.update(before, next);
        Operation last = before.operation().orElseThrow();
        Progress now = last.progress();
        if (revision.isPresent()
                && (next.phase() != now.phase() || next.paused() != now.paused())) {
            var status = OperationStatus.of(new Operation(last.header(), last.plan(), next), "");
            log.atInfo().addKeyValue("operation", status.describe()).log("operation changed");
        }
        return revision;
    }

    ClusterState cluster() {
        return cluster;
    }

    List<OperationKind> kinds() {
        return kinds;
    }
}
