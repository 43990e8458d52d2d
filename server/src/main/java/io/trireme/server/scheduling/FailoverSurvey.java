package io.trireme.server.scheduling;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.FencedPods;
import io.trireme.apiserver.ObjectReader;
import io.trireme.config.feature.Feature;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.NodeLossEvaluator;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The status's warning of fenced pods that would stop with their node and not move. The search asks
 * the scheduler, for which the status must not wait, so it runs on its own thread.
 */
public final class FailoverSurvey implements Feature {
    private static final Logger log = LoggerFactory.getLogger(FailoverSurvey.class);
    private static final Duration PERIOD_MIN = Duration.ofSeconds(10);
    private static final Duration PERIOD_MAX = Duration.ofMinutes(5);
    private static final int NAMED_MAX = 5;

    /** The pause after a round is this many times as long as the round. */
    private static final int PAUSE_FACTOR = 100;

    private final NodeLossEvaluator scheduler;
    private final ObjectReader objects;
    private final Thread thread = Thread.ofVirtual().name("failover-survey").unstarted(this::run);
    private volatile List<Problem> problems = List.of();

    /** The uids of the pods that had an obstacle in the last round. Owned by the thread. */
    private Set<String> suspects = Set.of();

    FailoverSurvey(NodeLossEvaluator scheduler, ObjectReader objects) {
        this.scheduler = scheduler;
        this.objects = objects;
    }

    public static FailoverSurvey open(NodeLossEvaluator scheduler, ObjectReader objects) {
        var survey = new FailoverSurvey(scheduler, objects);
        survey.thread.start();
        return survey;
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return problems;
    }

    private void run() {
        try {
            for (long pauseNanos = 0; ; ) {
                Thread.sleep(
                        Duration.ofNanos(
                                Math.clamp(
                                        pauseNanos, PERIOD_MIN.toNanos(), PERIOD_MAX.toNanos())));
                long start = System.nanoTime();
                try {
                    problems = survey();
                } catch (RuntimeException e) {
                    // The scheduler is disabled or still loading, or the store is stopping.
                    problems = List.of();
                    log.atDebug().setCause(e).log("failover survey failed");
                }
                pauseNanos = PAUSE_FACTOR * (System.nanoTime() - start);
            }
        } catch (InterruptedException _) {
            log.atDebug().log("failover survey stopped");
        }
    }

    /** Counts a pod from its second round on, because a new one has an obstacle for a moment. */
    List<Problem> survey() throws InterruptedException {
        var failover = new CachedFailover(objects);
        var found = new ArrayList<Problem>();
        var hindered = new HashSet<String>();
        for (String node : failover.fencingNodes()) {
            List<Pod> pods =
                    scheduler.evaluateLoss(node, _ -> Optional.empty()).stream()
                            .map(DisplacedPod::pod)
                            .toList();
            Set<String> uids =
                    pods.stream()
                            .filter(FencedPods::isRequested)
                            .map(pod -> pod.getMetadata().getUid())
                            .filter(failover.obstacles(node, pods)::containsKey)
                            .collect(Collectors.toSet());
            hindered.addAll(uids);
            long count = uids.stream().filter(suspects::contains).count();
            if (count > 0 && found.size() < NAMED_MAX) {
                found.add(
                        Problem.warning(
                                "failover-impossible",
                                "%d fenced %s cannot move if node %s is lost"
                                        .formatted(count, count == 1 ? "pod" : "pods", node),
                                "trireme explain node " + node));
            }
        }
        suspects = hindered;
        return List.copyOf(found);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
