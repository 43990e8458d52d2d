package io.trireme.server.scheduling;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.json.ObjectCodec;
import io.trireme.operations.status.Conditions;
import io.trireme.operations.status.NodeLossCheck;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The search for a node whose loss would do harm. It runs only on request, in rounds that cover a
 * limited number of nodes. The next round goes on where the last one ended, which is at its finding
 * if it had one.
 */
public final class NodeLossSurvey implements NodeLossCheck, AutoCloseable {
    static final int NODES_PER_ROUND = 64;

    private static final Logger log = LoggerFactory.getLogger(NodeLossSurvey.class);
    private static final String UNDER_WAY =
            "the check of each node's loss, which is under way; ask again";
    private static final Duration PERIOD_MIN = Duration.ofSeconds(2);
    private static final Duration PERIOD_MAX = Duration.ofMinutes(5);

    /** A round works for one part in so many of the time until the next may begin. */
    private static final int TIME_SHARE = 20;

    /** After this much work, a round leaves the scheduler as much time as each node took. */
    private static final Duration BURST = Duration.ofMillis(500);

    private final NodeLossExplainer explainer;
    private final ObjectReader objects;
    private final Duration periodMax;

    private volatile Optional<String> need = Optional.of(UNDER_WAY);

    /** By {@link System#nanoTime}. */
    private volatile long nextRoundNanos = System.nanoTime();

    /** The next round begins at the first name that is not before this one. Owned by the round. */
    private String position = "";

    /** The nodes that have passed since the last finding. Owned by the round. */
    private long passed;

    // Guarded by this.
    private Optional<Thread> round = Optional.empty();
    private boolean closed;

    public NodeLossSurvey(NodeLossExplainer explainer, ObjectReader objects) {
        this(explainer, objects, PERIOD_MAX);
    }

    NodeLossSurvey(NodeLossExplainer explainer, ObjectReader objects, Duration periodMax) {
        this.explainer = explainer;
        this.objects = objects;
        this.periodMax = periodMax;
    }

    @Override
    public Optional<String> findNeed(Duration limit) throws InterruptedException {
        Optional<Thread> running = startIfDue();
        if (running.isPresent()) {
            var _ = running.get().join(limit);
        }
        return need;
    }

    private synchronized Optional<Thread> startIfDue() {
        boolean idle = round.filter(Thread::isAlive).isEmpty();
        if (idle && !closed && System.nanoTime() - nextRoundNanos >= 0) {
            round = Optional.of(Thread.ofVirtual().name("node-loss-survey").start(this::run));
        }
        return round;
    }

    private void run() {
        long start = System.nanoTime();
        try {
            need = survey(start);
        } catch (InterruptedException _) {
            log.atDebug().log("node loss survey canceled");
        } catch (RuntimeException e) {
            log.atDebug().setCause(e).log("node loss survey failed");
            need = Optional.of("`trireme explain node` to work, which fails: " + e.getMessage());
        }
        long took = System.nanoTime() - start;
        nextRoundNanos =
                start
                        + Math.min(
                                periodMax.toNanos(),
                                Math.max(PERIOD_MIN.toNanos(), TIME_SHARE * took));
    }

    private Optional<String> survey(long start) throws InterruptedException {
        List<String> nodes =
                objects.stream(NodeLossExplainer.NODES, "")
                        .filter(node -> !node.at("/metadata/labels").has(NodeLossExplainer.HOLLOW))
                        .filter(Conditions::isReady)
                        .map(node -> node.at("/metadata/name").asString(""))
                        .sorted(
                                Comparator.comparing((String name) -> name.compareTo(position) < 0)
                                        .thenComparing(Comparator.naturalOrder()))
                        .toList();
        var failover = new CachedFailover(objects);
        for (String name : nodes.subList(0, Math.min(nodes.size(), NODES_PER_ROUND))) {
            long before = System.nanoTime();
            position = name;
            Optional<Node> node =
                    objects.find(NodeLossExplainer.NODES, "", name)
                            .map(tree -> ObjectCodec.fromTree(tree, Node.class));
            if (node.isEmpty()) {
                return Optional.of(UNDER_WAY);
            }
            NodeLoss loss = explainer.explainWithoutVolumes(node.get(), failover);
            if (!loss.survives()) {
                passed = 0;
                return Optional.of(
                        "workloads that survive any node's loss. That of %1$s would %2$s; see `trireme explain node %1$s`"
                                .formatted(loss.name(), loss.harm()));
            }
            passed++;
            if (before - start > BURST.toNanos()) {
                Thread.sleep(Duration.ofNanos(System.nanoTime() - before));
            }
        }
        // A round begins with the last node of the one before, so that node passes twice.
        if (nodes.size() > NODES_PER_ROUND) {
            passed--;
        }
        return passed >= nodes.size() ? Optional.empty() : Optional.of(UNDER_WAY);
    }

    @Override
    public synchronized void close() {
        closed = true;
        round.ifPresent(Thread::interrupt);
    }
}
