package io.trireme.controllers.horizontalpodautoscaler;

import static io.trireme.controllers.horizontalpodautoscaler.Seen.NOW;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.trireme.api.selector.LabelSelector;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.horizontalpodautoscaler.AutoscalerPlan.Rescale;
import io.trireme.controllers.loop.Notice;
import io.trireme.controllers.workload.ReconcileTime;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

class AutoscalerPlanTest {
    /** A Total of n thousand asks for n replicas. */
    private static final String METRIC =
            """
            {"type":"External","external":{"metric":{"name":"queue"},"target":
            {"type":"AverageValue","averageValue":"1"}}}\
            """;

    private static final String UP =
            "{\"selectPolicy\":\"%s\",\"stabilizationWindowSeconds\":%d,\"policies\":[%s]}";
    private static final String PODS_4 = "{\"type\":\"Pods\",\"value\":4,\"periodSeconds\":60}";
    private static final String PERCENT_50 =
            "{\"type\":\"Percent\",\"value\":50,\"periodSeconds\":60}";

    private final StatusDraft status = new StatusDraft(new HorizontalPodAutoscaler(), NOW);

    private AutoscalerPlan plan(
            HorizontalPodAutoscaler autoscaler,
            int current,
            ScalingHistory history,
            int... wanted) {
        List<Reading> readings =
                java.util.Arrays.stream(wanted).mapToObj(AutoscalerPlanTest::reading).toList();
        return AutoscalerPlan.of(Seen.of(autoscaler, current, "1/1"), readings, history, status);
    }

    private static Reading reading(int wanted) {
        return wanted < 0 ? new Reading.Failed("gone") : new Reading.Total(wanted * 1000L);
    }

    private static ScalingHistory fresh(int current) {
        return ScalingHistory.beginning(current, NOW.minus(Duration.ofHours(2)));
    }

    private String conditions() {
        return status.status().getConditions().stream()
                .map(one -> one.getType() + "=" + one.getStatus() + " " + one.getReason())
                .collect(Collectors.joining(", "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    as wanted                          | 3 | 5  | 5  | DesiredWithinRange
                    at most twice as many              | 3 | 9  | 6  | ScaleUpLimit
                    four at least                      | 1 | 9  | 4  | ScaleUpLimit
                    at most the maximum                | 8 | 99 | 10 | TooManyReplicas
                    at least the minimum               | 5 | 1  | 2  | TooFewReplicas
                    down in one step                   | 9 | 3  | 3  | DesiredWithinRange
                    """)
    void replicasStayWithinBounds(
            String behaviour, int current, int wanted, int replicas, String reason) {
        var plan = plan(Seen.autoscaler(2, 10, "", METRIC), current, fresh(current), wanted);

        assertEquals(replicas, plan.rescale().orElseThrow().replicas(), behaviour);
        boolean limited = !reason.equals("DesiredWithinRange");
        assertEquals(
                "ScalingActive=True ValidMetricFound, AbleToScale=True ReadyForNewScale,"
                        + " ScalingLimited="
                        + (limited ? "True " : "False ")
                        + reason,
                conditions());
    }

    @ParameterizedTest
    @CsvSource({"Pods, 3", "Percent, 2147483646"})
    void largestBoundsAndPoliciesReachTheMaximum(String type, int current) {
        String policy =
                "{\"type\":\"%s\",\"value\":2147483647,\"periodSeconds\":1800}".formatted(type);
        String rules = UP.formatted("Max", 3600, policy);
        String behavior = "{\"scaleUp\":%s,\"scaleDown\":%s}".formatted(rules, rules);
        var seen = Seen.of(Seen.autoscaler(1, Integer.MAX_VALUE, behavior, METRIC), current, "1/1");

        var plan =
                AutoscalerPlan.of(
                        seen, List.of(new Reading.Total(Long.MAX_VALUE)), fresh(current), status);

        assertEquals(Integer.MAX_VALUE, plan.rescale().orElseThrow().replicas());
    }

    @Test
    void largestUsageScalesUpNotDown() {
        String metric =
                """
                {"type":"Resource","resource":{"name":"cpu","target":
                {"type":"Utilization","averageUtilization":50}}}\
                """;
        String pods = Long.MAX_VALUE + "/100 " + Long.MAX_VALUE + "/100";
        var seen = Seen.of(Seen.autoscaler(1, 10, "", metric), 2, pods);

        var plan = AutoscalerPlan.of(seen, List.of(Seen.reading(pods)), fresh(2), status);

        assertEquals(4, plan.rescale().orElseThrow().replicas());
    }

    @Test
    void stabilizationWindowIgnoresAStepOfTheWallClock() {
        var before = Seen.of(Seen.autoscaler(1, 10, "", METRIC), 5, "1/1");
        var time =
                new ReconcileTime(
                        NOW.plusSeconds(86_400), NOW.plusSeconds(60), UnaryOperator.identity());
        var seen =
                new Observation(
                        before.autoscaler(), before.scale(), before.pods(), before.config(), time);

        var plan =
                AutoscalerPlan.of(
                        seen, List.of(reading(1)), ScalingHistory.beginning(5, NOW), status);

        assertEquals(Optional.empty(), plan.rescale());
    }

    @Test
    void highestMetricCounts() {
        var plan = plan(Seen.autoscaler(1, 10, "", METRIC, METRIC), 3, fresh(3), 4, 5);

        assertEquals(
                Optional.of(new Rescale(5, "external metric queue(nil) above target")),
                plan.rescale());
        assertEquals(2, status.status().getCurrentMetrics().size());
    }

    @Test
    void unknownMetricLetsOthersAddButNotRemove() {
        var autoscaler = Seen.autoscaler(1, 10, "", METRIC, METRIC);

        assertEquals(5, plan(autoscaler, 3, fresh(3), -1, 5).rescale().orElseThrow().replicas());
        var plan = plan(autoscaler, 3, fresh(3), -1, 1);

        assertEquals(Optional.empty(), plan.rescale());
        String problem = "unable to get external metric shop/queue/nil: gone";
        assertEquals(
                List.of(
                        Notice.warning("FailedGetExternalMetric", problem),
                        Notice.warning(
                                "FailedComputeMetricsReplicas",
                                "invalid metrics (1 invalid out of 2), first error is: failed to get"
                                        + " queue external metric value: failed to get queue external"
                                        + " metric: "
                                        + problem)),
                plan.notices());
        assertEquals("", status.status().getCurrentMetrics().getFirst().getType());
    }

    @Test
    void recentHigherProposalKeepsReplicasUpForFiveMinutes() {
        var autoscaler = Seen.autoscaler(1, 10, "", METRIC);
        var held = fresh(8).proposed(6, NOW.minusSeconds(299));
        var over = fresh(8).proposed(6, NOW.minusSeconds(301));

        assertEquals(6, plan(autoscaler, 8, held, 2).rescale().orElseThrow().replicas());
        assertEquals(
                "ScalingActive=True ValidMetricFound, AbleToScale=True ScaleDownStabilized,"
                        + " ScalingLimited=False DesiredWithinRange",
                conditions());
        assertEquals(2, plan(autoscaler, 8, over, 2).rescale().orElseThrow().replicas());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the policy that adds most          | Max      | 10 | 0  | 15 | ScaleUpLimit
                    the policy that adds least         | Min      | 10 | 0  | 14 | ScaleUpLimit
                    none at all                        | Disabled | 10 | 0  | 10 | ScaleUpLimit
                    less what was added in the period  | Max      | 10 | 3  | 11 | ScaleUpLimit
                    nothing if more was added already  | Min      | 10 | 8  | 10 | ScaleUpLimit
                    """)
    void behaviorLimitsHowFastReplicasAreAdded(
            String behaviour, String select, int current, int added, int replicas, String reason) {
        String rules = UP.formatted(select, 0, PODS_4 + "," + PERCENT_50);
        String behavior = "{\"scaleUp\":%s,\"scaleDown\":%s}".formatted(rules, rules);
        var history =
                fresh(current).scaled(added, NOW.minusSeconds(30)).scaled(9, NOW.minusSeconds(61));

        var plan = plan(Seen.autoscaler(1, 99, behavior, METRIC), current, history, 50);

        assertEquals(replicas, plan.rescale().map(Rescale::replicas).orElse(current), behaviour);
        assertEquals(reason, reason("ScalingLimited"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the policy that removes most        | Max      | 0  | 5
                    the policy that removes least       | Min      | 0  | 6
                    none at all                         | Disabled | 0  | 10
                    less what was removed in the period | Max      | -2 | 6
                    """)
    void behaviorLimitsHowFastReplicasAreRemoved(
            String behaviour, String select, int removed, int replicas) {
        String rules = UP.formatted(select, 0, PODS_4 + "," + PERCENT_50);
        String behavior = "{\"scaleUp\":%s,\"scaleDown\":%s}".formatted(rules, rules);
        var history = fresh(10).scaled(removed, NOW.minusSeconds(30));

        var plan = plan(Seen.autoscaler(1, 99, behavior, METRIC), 10, history, 1);

        assertEquals(replicas, plan.rescale().map(Rescale::replicas).orElse(10), behaviour);
        assertEquals("ScaleDownLimit", reason("ScalingLimited"));
    }

    @Test
    void behaviorHoldsAdditionsBackForItsWindow() {
        String rules = UP.formatted("Max", 60, PODS_4);
        String behavior = "{\"scaleUp\":%s,\"scaleDown\":%s}".formatted(rules, rules);
        var history = fresh(3).proposed(4, NOW.minusSeconds(59));

        var plan = plan(Seen.autoscaler(1, 99, behavior, METRIC), 3, history, 6);

        assertEquals(4, plan.rescale().orElseThrow().replicas());
        assertEquals("ScaleUpStabilized", reason("AbleToScale"));
    }

    private String reason(String type) {
        return status.status().getConditions().stream()
                .filter(one -> one.getType().equals(type))
                .findFirst()
                .orElseThrow()
                .getReason();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    its own for adding    | 100 | 140 | 100
                    its own for removing  | 100 | 80  | 80
                    """)
    void behaviorSaysHowFarIsNear(String behaviour, int current, int wanted, int replicas) {
        String behavior =
                """
                {"scaleUp":{"tolerance":"0.5","selectPolicy":"Max","policies":[%s]},
                "scaleDown":{"tolerance":"0.05","stabilizationWindowSeconds":0,"selectPolicy":"Max",
                "policies":[%s]}}\
                """
                        .formatted(PERCENT_50, PERCENT_50);

        var plan = plan(Seen.autoscaler(1, 999, behavior, METRIC), current, fresh(1), wanted);

        assertEquals(replicas, plan.rescale().map(Rescale::replicas).orElse(current), behaviour);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0  |   | ScalingActive=False ScalingDisabled
                    1  | 2 |
                    11 | 9 |
                    """)
    void targetOutOfBoundsNeedsNoMetrics(int current, Integer replicas, String conditions) {
        var seen = Seen.of(Seen.autoscaler(2, 9, "", METRIC), current, "");

        var plan = AutoscalerPlan.withoutMetrics(seen, fresh(current), status);

        assertEquals(false, seen.needsMetrics());
        assertEquals(Optional.ofNullable(replicas), plan.rescale().map(Rescale::replicas));
        assertEquals(conditions == null ? "" : conditions, conditions());
    }

    @Test
    void autoscalersOfTheSamePodsKnowEachOther() {
        var pods = Seen.of(Seen.autoscaler(1, 9, "", METRIC), 1, "1/1").pods();
        pods.getFirst().getMetadata().setLabels(Map.of("app", "web"));
        var web = LabelSelector.parse("app=web");
        var other = LabelSelector.parse("app=other");

        assertEquals(
                Optional.empty(),
                SelectorProblem.ambiguity("app=web", pods, Map.of(key("a"), web, key("c"), other)));
        assertEquals(
                "pods by selector app=web are controlled by multiple HPAs: [shop/a shop/b]",
                SelectorProblem.ambiguity(
                                "app=web",
                                pods,
                                Map.of(key("b"), web, key("a"), web, key("c"), other))
                        .orElseThrow()
                        .problem());
    }

    private static ObjectKey key(String name) {
        return new ObjectKey("shop", name);
    }
}
