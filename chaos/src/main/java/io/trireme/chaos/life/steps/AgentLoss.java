package io.trireme.chaos.life.steps;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.chaos.application.FencedWriter;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.FencedWrites;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.LocalService;
import io.trireme.chaos.targets.LocalTarget;
import io.trireme.chaos.targets.Undo;
import io.trireme.client.ApiClient;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The agent under a fenced pod is paused, stopped or killed. The pod runs through the whole life,
 * and reports its writes to a pod on the first node.
 */
final class AgentLoss implements Step {
    /** One for the ledger, and two between which the fenced pod moves. */
    static final int NODES = 3;

    private static final String NAMESPACE = "fenced";

    private final Site site;

    /** Null until the first preparation. */
    private volatile Pod pod;

    AgentLoss(Site site) {
        this.site = site;
    }

    @Override
    public StepType type() {
        return StepTypes.PAUSE_AGENT;
    }

    @Override
    public Optional<String> needs() {
        return site.cluster().agents().isEmpty()
                ? Optional.of("--runtime containerd")
                : Optional.empty();
    }

    /** Starts the two pods. */
    void deploy(Duration gracePeriod) throws IOException, InterruptedException {
        var nodes = new ArrayList<>(site.cluster().agents().keySet());
        site.api().createNamespace(NAMESPACE);
        String first = nodes.removeFirst();
        Retries.require(() -> writer().createLedger(first));
        Retries.require(
                () -> Retries.expect(writer().isLedgerReady(), "the ledger's pod is not ready"));
        writer().createWriter(nodes, gracePeriod);
        awaitWrites();
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        Retries.require(() -> {
            pod =
                    writer().findPod()
                            .filter(PodStates::ready)
                            .orElseThrow(() -> new IOException("the fenced pod is not ready"));
        });
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        String node = PodStates.node(pod);
        LocalService agent = site.cluster().agents().get(node);
        String signal = context.planned().choose(List.of("STOP", "TERM", "KILL"));
        context.log("SIG" + signal + " to the agent of " + node);
        try (var _ = signal.equals("STOP") ? pause(agent) : agent.stop(signal)) {
            context.begin();
            // An agent that has announced its stop keeps its pods for longer than this.
            Retries.attempt(
                    context,
                    Duration.ofSeconds(45),
                    () ->
                            Retries.expect(
                                    !writer().readHistory()
                                            .writers()
                                            .getLast()
                                            .equals(pod.getMetadata().getUid()),
                                    "the fenced pod has not moved"));
            context.hold();
        }
    }

    private static Undo pause(LocalService agent) {
        agent.signal("STOP");
        return () -> agent.signal("CONT");
    }

    /** Waits until the pod writes again, and returns all writes so far. */
    FencedWrites awaitWrites() throws IOException, InterruptedException {
        var readings = new ArrayList<List<String>>();
        Retries.require(() -> {
            readings.add(writer().readHistory().writes());
            Retries.expect(
                    readings.getLast().size() > readings.getFirst().size(),
                    "the fenced pod does not write");
        });
        return new FencedWrites("writer-0", readings.getLast());
    }

    private FencedWriter writer() throws IOException {
        ApiClient client = site.api().balancer();
        return new FencedWriter(() -> client, NAMESPACE, LocalTarget.BUSYBOX);
    }
}
