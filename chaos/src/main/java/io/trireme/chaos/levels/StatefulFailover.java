package io.trireme.chaos.levels;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodStates;
import io.trireme.chaos.application.FencedWriter;
import io.trireme.chaos.application.WriterVolume;
import io.trireme.chaos.history.VolumeRecords;
import io.trireme.chaos.history.WriterHistory;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Outage;
import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.scenario.ScenarioFailure;
import io.trireme.chaos.scenario.Waiting;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.Target;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * A fenced pod moves off a lost node, and never writes beside its replacement. The stopped agent is
 * the hard case: the node looks dead, while its pods would run on.
 */
final class StatefulFailover implements Scenario {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A node declares its watchdog a few renewals after the pod has started. */
    private static final Duration DECLARATION_TIME = Duration.ofSeconds(15);

    /** A machine that its watchdog has reset must boot. */
    private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(10);

    /**
     * A replacement's writes that must be seen, so that a surviving writer would show among them.
     */
    private static final int WRITES_MIN = 20;

    private final Optional<String> storageClass;

    StatefulFailover(Optional<String> storageClass) {
        this.storageClass = storageClass;
    }

    @Override
    public String name() {
        return Scenarios.STATEFUL_FAILOVER;
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.empty();
    }

    @Override
    public String description() {
        return "Stops the agent under a fenced pod, then powers off its next machine."
                + storageClass
                        .map(name ->
                                " The pod has a volume of the class "
                                        + name
                                        + ", so a watchdog may reset the first machine.")
                        .orElse("");
    }

    @Override
    public List<Action> actions() {
        return List.of(
                Action.PAUSE_AGENT, Action.RESUME_AGENT, Action.KILL_MACHINE, Action.START_MACHINE);
    }

    @Override
    public Optional<String> needs(Target target) {
        return new MachineLoss().needs(target);
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        Target target = context.target();
        var servers = new TreeMap<String, String>();
        target.servers()
                .forEach(server -> servers.put(target.findNode(server).orElseThrow(), server));
        var nodes = new ArrayList<>(servers.keySet());
        var writer =
                new FencedWriter(
                        context::api, context.namespace(), target.findImage().orElseThrow());
        Optional<WriterVolume> volume =
                storageClass.map(name -> new WriterVolume(context::api, context.namespace(), name));
        if (volume.isPresent()) {
            MachineLoss.requireBefore(volume.get()::findClassProblem, Duration.ZERO);
        }
        context.onExit("delete the fenced writer", writer::delete);
        context.progress("starting the fenced writer");
        writer.createLedger(nodes.remove(context.random().nextInt(nodes.size())));
        requireBefore(() ->
                writer.isLedgerReady()
                        ? Optional.empty()
                        : Optional.of("the ledger's pod is not ready"));
        writer.createWriter(nodes, Duration.ofSeconds(2), volume);
        requireBefore(() -> findMissingWrites(writer, 1, WRITES_MIN));

        requireProof(context, writer, volume);
        stopAgent(context, writer, servers.get(PodStates.node(writer.findPod().orElseThrow())));
        awaitNodes(context, nodes);
        context.awaitWhole();

        requireProof(context, writer, volume);

        Fault fault =
                context.inject(
                        Loss.MACHINE,
                        "power off a machine",
                        servers.get(PodStates.node(writer.findPod().orElseThrow())));
        fault.awaitRecovery();
        Duration outage = awaitReplacement(context, writer, 3, "a power cut", fault.startNanos());
        fault.addOutage(Measured.APPLICATION, new Outage(outage, true));
        fault.heal();
        awaitNodes(context, nodes);
        if (volume.isPresent()) {
            context.check(checkVolume(context, writer));
        }
        context.check(check(writer.readHistory()));
    }

    private void stopAgent(ScenarioContext context, FencedWriter writer, String server)
            throws IOException, InterruptedException {
        context.avoid(server);
        Cleanup.Entry resume =
                context.onExit(
                        "resume-agent " + server, () -> resumeAgent(context.target(), server));
        context.progress("stop an agent: " + server);
        long start = System.nanoTime();
        context.target().perform(Action.PAUSE_AGENT, server);
        awaitReplacement(context, writer, 2, "a stopped agent", start);
        resume.run();
    }

    /** With a volume the machine may have been reset, and the action fails until it has booted. */
    private void resumeAgent(Target target, String server) throws InterruptedException {
        Optional<String> failure =
                Waiting.until(
                        storageClass.isPresent() ? RETURN_TIMEOUT : Duration.ZERO,
                        () -> {
                            try {
                                target.perform(Action.RESUME_AGENT, server);
                                return Optional.empty();
                            } catch (NotRunException e) {
                                return Optional.of(e.getMessage());
                            }
                        });
        if (failure.isPresent()) {
            throw new NotRunException(failure.get());
        }
    }

    /**
     * Without a proof the pod is meant to stay, so a fault would disrupt the cluster for nothing.
     */
    private static void requireProof(
            ScenarioContext context, FencedWriter writer, Optional<WriterVolume> volume)
            throws InterruptedException {
        if (volume.isEmpty()) {
            return;
        }
        Pod pod = writer.findPod().orElseThrow();
        String node = PodStates.node(pod);
        String unproven =
                "the volume cannot fail over from %s; `trireme check --storage %s --node %1$s` says why"
                        .formatted(node, volume.get().storageClass());
        MachineLoss.requireBefore(
                () ->
                        volume.get().findProof(pod).isPresent()
                                ? Optional.empty()
                                : Optional.of(unproven),
                DECLARATION_TIME);
        volume.get()
                .findProof(pod)
                .ifPresent(proof ->
                        context.note("the volume may leave " + node + " because " + proof));
    }

    /**
     * A new pod reads the volume, since the running one's page cache would hide a returned node's
     * late write.
     */
    private static CheckResult checkVolume(ScenarioContext context, FencedWriter writer)
            throws InterruptedException {
        List<String> synced = writer.readLedger();
        int writers = writer.readHistory().writers().size();
        writer.deletePod();
        context.await(
                "a new pod with the volume",
                TIMEOUT,
                () -> MachineLoss.tolerant(() -> findMissingWrites(writer, writers + 1, 1)));
        context.await(
                "the volume's records",
                () ->
                        MachineLoss.tolerant(() ->
                                writer.findStoredRecords().isPresent()
                                        ? Optional.empty()
                                        : Optional.of("the pod has not logged them")));
        return new CheckResult(
                "the volume keeps every synced record",
                synced.size() + " records",
                new VolumeRecords(synced, writer.findStoredRecords().orElseThrow()).findings());
    }

    private static Duration awaitReplacement(
            ScenarioContext context,
            FencedWriter writer,
            int writers,
            String fault,
            long startNanos)
            throws InterruptedException {
        context.await(
                "a replacement after " + fault,
                TIMEOUT,
                () -> MachineLoss.tolerant(() -> findMissingWrites(writer, writers, 1)));
        var time = Duration.ofNanos(System.nanoTime() - startNanos);
        context.note(
                String.format(
                        Locale.ROOT,
                        "a replacement wrote %.1f s after %s",
                        time.toMillis() / 1e3,
                        fault));
        context.await(
                "the replacement's writes",
                TIMEOUT,
                () -> MachineLoss.tolerant(() -> findMissingWrites(writer, writers, WRITES_MIN)));
        CheckResult check = check(writer.readHistory());
        if (!check.findings().isEmpty()) {
            context.check(check);
            throw new ScenarioFailure(check.findings().getFirst());
        }
        return time;
    }

    private static CheckResult check(WriterHistory history) {
        return new CheckResult(
                "one writer at a time",
                "%d writes of %d pods".formatted(history.writes().size(), history.writers().size()),
                history.overlaps());
    }

    private static Optional<String> findMissingWrites(FencedWriter writer, int writers, int writes)
            throws InterruptedException {
        WriterHistory history = writer.readHistory();
        if (history.writers().size() >= writers
                && Collections.frequency(history.writes(), history.writers().getLast()) >= writes) {
            return Optional.empty();
        }
        return Optional.of(
                "no new writer; its pod is "
                        + writer.findPod()
                                .map(pod ->
                                        PodStates.phase(pod)
                                                + " on \""
                                                + PodStates.node(pod)
                                                + "\"")
                                .orElse("missing"));
    }

    private void awaitNodes(ScenarioContext context, List<String> nodes)
            throws InterruptedException {
        context.await(
                "the node to return",
                storageClass.isPresent() ? RETURN_TIMEOUT : TIMEOUT,
                () -> MachineLoss.tolerant(() -> findLostNode(context, nodes)));
    }

    private static Optional<String> findLostNode(ScenarioContext context, List<String> nodes)
            throws InterruptedException {
        var lost =
                Set.of(
                        FencedPods.TAINT,
                        FencedPods.OUT_OF_SERVICE,
                        "node.kubernetes.io/unreachable",
                        "node.kubernetes.io/not-ready");
        for (String name : nodes) {
            for (Taint taint :
                    context.api().resource(Node.class).require("", name).getSpec().getTaints()) {
                if (lost.contains(taint.getKey())) {
                    return Optional.of(name + " has the taint " + taint.getKey());
                }
            }
        }
        return Optional.empty();
    }

    private static void requireBefore(Waiting.Condition condition) throws InterruptedException {
        MachineLoss.requireBefore(condition, TIMEOUT);
    }
}
