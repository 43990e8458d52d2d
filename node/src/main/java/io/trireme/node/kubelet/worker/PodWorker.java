package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.metrics.MetricName;
import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.RestoredVersion;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.fence.PodFence;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.pod.AdmissionPlan;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodPlan;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.pod.PodStatusPlan;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.kubelet.pod.RuntimePod;
import io.trireme.node.kubelet.pod.SandboxInstance;
import io.trireme.node.kubelet.pod.Termination;
import io.trireme.node.kubelet.runtime.PodObserver;
import io.trireme.node.kubelet.runtime.RuntimeInfo;
import io.trireme.node.kubelet.volume.VolumeException;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The loop of one pod, from its admission until nothing of it is left on the node. */
final class PodWorker {
    private static final Logger log = LoggerFactory.getLogger(PodWorker.class);
    private static final Duration RESYNC_PERIOD = Duration.ofMinutes(2);
    private static final Duration RESIZE_RETRY = Duration.ofSeconds(5);
    private static final Problem DEADLINE_EXCEEDED =
            new Problem(
                    "DeadlineExceeded",
                    "Pod was active on the node longer than the specified deadline");

    private final WorkerParts parts;
    private final Wakeup wakeup = new Wakeup();
    private final Tasks tasks = new Tasks();
    private final PodObserver observer;
    private final PodProbers probers;
    private final PodActions actions;
    private final PodCleanup cleanup;
    private final StaleSandboxes stale;
    private final OomKills oomKills;
    private final PodFence fence;
    private final AtomicBoolean inputChanged = new AtomicBoolean();

    private volatile Pod desired;
    private volatile boolean removed;
    private volatile boolean observed;
    private volatile Optional<Termination> termination;
    private volatile Optional<String> sandboxId = Optional.empty();

    // The rest belongs to the worker's thread.
    private PodStatus status;
    private final Deadline startedAt;
    private boolean admitted;
    private Optional<Problem> failure = Optional.empty();
    private Optional<Termination> terminating = Optional.empty();
    private Optional<Problem> reportedResize = Optional.empty();

    PodWorker(WorkerParts parts, Pod pod) {
        var clock = parts.context().clock();
        this.parts = parts;
        this.desired = pod;
        this.status = pod.getStatus();
        this.termination = Termination.findUnfinished(pod);
        this.startedAt =
                Optional.ofNullable(status.getStartTime())
                        .map(time -> Deadline.of(Instant.parse(time), clock))
                        .orElseGet(Deadline::now);
        this.observer = new PodObserver(parts.runtime(), clock, pod.getMetadata().getUid());
        this.probers = new PodProbers(parts, wakeup);
        this.actions = new PodActions(parts, observer, tasks, wakeup);
        this.cleanup = new PodCleanup(parts);
        this.stale = new StaleSandboxes(parts, wakeup, this::terminate);
        this.oomKills = new OomKills(() -> parts.cgroups().oomKills(desired));
        this.fence = new PodFence(parts.fence(), parts.context(), wakeup);
    }

    void update(Pod pod) {
        ObjectMeta before = desired.getMetadata();
        ObjectMeta after = pod.getMetadata();
        desired = pod;
        if (!Objects.equals(before.getGeneration(), after.getGeneration())
                || !before.getLabels().equals(after.getLabels())
                || !before.getAnnotations().equals(after.getAnnotations())) {
            inputChanged.set(true);
        }
        wake();
    }

    /** The pod is gone from the API. */
    void removed(Pod last) {
        Pod pod = ObjectCodec.copy(last);
        pod.getMetadata().setDeletionTimestamp(parts.context().clock().instant().toString());
        desired = pod;
        removed = true;
        wake();
    }

    /**
     * A ConfigMap, Secret or volume of the pod changed, so failed steps are worth a retry at once.
     */
    void inputChanged() {
        inputChanged.set(true);
        wake();
    }

    void wake() {
        wakeup.signal();
    }

    /** Returns false if the pod has been asked to end at least as quickly. */
    synchronized boolean terminate(Termination request) {
        if (termination
                .filter(earlier ->
                        earlier.gracePeriodMax().compareTo(request.gracePeriodMax()) <= 0)
                .isPresent()) {
            return false;
        }
        termination = Optional.of(request);
        wake();
        return true;
    }

    boolean hasTermination() {
        return termination.isPresent();
    }

    Pod pod() {
        return desired;
    }

    PodCleanup cleanup() {
        return cleanup;
    }

    boolean hasObserved() {
        return observed;
    }

    Optional<String> findSandboxId() {
        return sandboxId;
    }

    void run() throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5));
        String lastError = "";
        try (tasks;
                probers) {
            while (true) {
                try {
                    if (timedSync()) {
                        return;
                    }
                    backoff.reset();
                    lastError = "";
                } catch (IOException | RuntimeException e) {
                    if (!e.toString().equals(lastError)) {
                        logFailure(e);
                    }
                    lastError = e.toString();
                    Thread.sleep(backoff.next());
                    wake();
                }
                wakeup.await(RESYNC_PERIOD);
            }
        }
    }

    private void logFailure(Exception e) {
        boolean expected =
                e instanceof CriException
                        || e instanceof IOException
                        || e instanceof VolumeException
                        || e instanceof DeviceException
                        || e instanceof ApiUnreachableException
                        || e instanceof ApiClientException;
        log.atWarn()
                .addKeyValue("pod", ObjectKey.of(desired))
                .addKeyValue("reason", e.toString())
                .setCause(expected ? null : e)
                .log("pod sync failed, will retry");
    }

    private boolean timedSync() throws IOException, InterruptedException {
        String name =
                MetricName.of(
                        "kubelet_pod_worker_duration_seconds",
                        "operation_type",
                        observed ? "sync" : "create");
        try (var _ = parts.context().metrics().timer(name).time()) {
            return sync();
        }
    }

    /** Returns true when the pod is gone from the API and from the node. */
    private boolean sync() throws IOException, InterruptedException {
        boolean gone = removed;
        Pod pod = desired;
        Optional<RuntimeInfo> info = parts.monitor().health().info();
        if (info.isEmpty()) {
            wakeup.signalAfter(Duration.ofMillis(250));
            return false;
        }
        RuntimePod runtime =
                stale.mark(pod, oomKills.mark(observer.observe()))
                        .withLostContainers(status)
                        .withPrimaryAddressFirst(
                                status, parts.context().nodeAddressTexts().getFirst());
        if (RestoredVersion.isOn(pod)
                && !gone
                && !admitted
                && !parts.files().podUids().contains(pod.getMetadata().getUid())) {
            // The pod was evicted or removed after it was saved. Only a server can start it again.
            observed = true;
            return false;
        }
        acceptTermination(pod);
        Optional<Problem> resizePending = Optional.empty();
        if (PodStates.active(pod) && failure.isEmpty()) {
            failure = admit(pod, runtime).or(this::findPassedDeadline);
            failure.ifPresent(why -> parts.events().warning(desired, why.reason(), why.message()));
            resizePending = parts.admission().admitResize(pod, status);
        } else {
            // A pod that is ending gets no more resources, whatever its spec asks for.
            pod = AdmissionPlan.asAllocated(pod, status);
        }
        reportResize(resizePending);
        if (resizePending.isPresent()) {
            pod = AdmissionPlan.asAllocated(pod, status);
            wakeup.signalAfter(RESIZE_RETRY);
        }
        if (terminating.isPresent()) {
            pod = terminating.get().limitGracePeriod(pod);
        }
        probers.update(new PodSituation(pod, runtime, actions.progress(Map.of(), failure)), status);
        var situation = new PodSituation(pod, runtime, actions.progress(probers.states(), failure));
        fence.update(pod, gone);
        sandboxId = situation.findSandbox().map(SandboxInstance::id);
        parts.network().update(desired, podNetworkAddresses(situation), this::wake);
        // Withhold the terminal phase while claims are prepared: it lets them be deallocated.
        // For a fenced pod it would let a replacement start while the volumes are still staged.
        boolean unpreparing =
                situation.terminated()
                        && (parts.devices().holdsClaims(pod)
                                || (fence.covers(pod) && !cleanup.hasReleased()));
        updateStatus(situation, info.get(), resizePending);
        if (!gone) {
            parts.statusWriter().publish(pod, unpreparing ? inReportedPhase(pod) : status);
        }
        if (unpreparing) {
            wake();
        }
        observed = true;
        if (situation.terminated()) {
            tasks.cancel();
            return cleanUp(situation, gone);
        }
        if (inputChanged.getAndSet(false)) {
            actions.retryNow();
        }
        List<PodAction> plan = stale.delayReplacement(PodPlan.plan(situation));
        actions.execute(situation, fence.restrict(pod, withoutEarlyStarts(situation, plan)));
        return false;
    }

    /**
     * The fence waits only for mounts, because its taints may keep a missing driver off the node.
     */
    private boolean cleanUp(PodSituation situation, boolean gone)
            throws IOException, InterruptedException {
        try {
            return cleanup.run(situation, gone);
        } finally {
            if (cleanup.hasReleased()
                    || !parts.volumes().hasNetworkMounts(situation.pod().getMetadata().getUid())) {
                fence.released(situation.pod(), gone);
            }
        }
    }

    private static List<String> podNetworkAddresses(PodSituation situation) {
        return situation.hostNetwork() || situation.terminated()
                ? List.of()
                : situation.findSandbox().map(SandboxInstance::addresses).orElse(List.of());
    }

    /** Nothing runs in a new sandbox before its NetworkPolicies are enforced. */
    private List<PodAction> withoutEarlyStarts(PodSituation situation, List<PodAction> plan)
            throws InterruptedException {
        String uid = desired.getMetadata().getUid();
        boolean isNew =
                sandboxId.isPresent()
                        && situation.runtime().containers().stream()
                                .noneMatch(
                                        instance -> sandboxId.get().equals(instance.sandboxId()));
        return isNew && !parts.network().mayStart(uid, PodOrigin.isStatic(uid))
                ? plan.stream().filter(action -> !(action instanceof PodAction.Start)).toList()
                : plan;
    }

    /** A pod that has ended by itself keeps its outcome. */
    private void acceptTermination(Pod pod) {
        Optional<Termination> request = termination;
        if (request.isEmpty() || PodStates.finished(parts.statusWriter().withLatestStatus(pod))) {
            return;
        }
        terminating = request;
        failure = request.map(Termination::why);
        if (request.get().why().reason().equals(Termination.EVICTED)) {
            cleanup.removeEarly();
        }
    }

    private void reportResize(Optional<Problem> pending) {
        if (!pending.map(Problem::reason).equals(reportedResize.map(Problem::reason))) {
            pending.ifPresent(why ->
                    parts.events()
                            .warning(
                                    desired,
                                    "Resize" + why.reason(),
                                    "Pod resize " + why.reason() + ": " + why.message()));
        }
        reportedResize = pending;
    }

    private void updateStatus(
            PodSituation situation, RuntimeInfo info, Optional<Problem> resizePending) {
        var context = parts.context();
        PodStatus previous = status;
        boolean wasPending = !"Running".equals(status.getPhase());
        status =
                new PodStatusPlan(context.nodeAddressTexts(), info.name())
                        .plan(situation, status, resizePending, context.clock().instant());
        terminating.ifPresent(cause -> cause.mark(status, previous, context.clock().instant()));
        parts.devices().reportHealth(situation.pod(), status, previous);
        TerminationMetrics.count(context.metrics(), previous, status);
        if (wasPending && status.getPhase().equals("Running")) {
            context.metrics()
                    .timer("kubelet_pod_start_duration_seconds")
                    .update(startedAt.elapsed());
        }
    }

    /**
     * The status without its new phase. Its reason keeps a restarted agent from starting the pod.
     */
    private PodStatus inReportedPhase(Pod pod) {
        PodStatus withheld = ObjectCodec.copy(status);
        withheld.setPhase(PodStates.phase(parts.statusWriter().withLatestStatus(pod)));
        return withheld;
    }

    /** A pod that ran before a restart of the agent is not checked again. */
    private Optional<Problem> admit(Pod pod, RuntimePod runtime) throws InterruptedException {
        if (admitted) {
            return Optional.empty();
        }
        boolean ranBefore =
                pod.getStatus().getStartTime() != null || !runtime.sandboxes().isEmpty();
        Optional<Problem> rejection = parts.admission().admit(pod, ranBefore);
        admitted = rejection.isEmpty();
        return rejection;
    }

    private Optional<Problem> findPassedDeadline() {
        Long seconds = desired.getSpec().getActiveDeadlineSeconds();
        if (seconds == null || PodStates.finished(parts.statusWriter().withLatestStatus(desired))) {
            return Optional.empty();
        }
        Duration left = PodPlan.seconds(seconds).minus(startedAt.elapsed());
        if (left.isPositive()) {
            wakeup.signalAfter(left);
            return Optional.empty();
        }
        return Optional.of(DEADLINE_EXCEEDED);
    }
}
