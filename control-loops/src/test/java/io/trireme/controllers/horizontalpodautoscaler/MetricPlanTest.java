package io.trireme.controllers.horizontalpodautoscaler;

import static io.trireme.controllers.horizontalpodautoscaler.Seen.NOW;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.trireme.controllers.horizontalpodautoscaler.MetricPlan.Failure;
import io.trireme.controllers.horizontalpodautoscaler.MetricPlan.Proposal;
import io.trireme.controllers.horizontalpodautoscaler.Reading.Sample;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

class MetricPlanTest {
    private static final String UTILIZATION =
            """
            {"type":"Resource","resource":{"name":"cpu","target":
            {"type":"Utilization","averageUtilization":%s}}}\
            """;
    private static final String OF_CONTAINER =
            """
            {"type":"ContainerResource","containerResource":{"name":"cpu","container":"side","target":
            {"type":"Utilization","averageUtilization":50}}}\
            """;
    private static final String OF_PODS =
            """
            {"type":"Pods","pods":{"metric":{"name":"qps"},"target":
            {"type":"AverageValue","averageValue":"%s"}}}\
            """;
    private static final String OF_OBJECT =
            """
            {"type":"Object","object":{"metric":{"name":"hits"},"describedObject":
            {"apiVersion":"v1","kind":"Service","name":"web"},"target":{"type":"x",%s}}}\
            """;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    more than the target adds pods                  | 30  | 3 | 300/1000 500/1000 700/1000             | 5  | 50
                    less removes them                               | 50  | 5 | 100/1000 300/1000 500/1000 250/1000 250/1000 | 3 | 28
                    a tenth around the target changes nothing       | 100 | 3 | 1010/900 1030/1000 1020/1100           | 3  | 102
                    unready pods use nothing when pods are added    | 30  | 3 | 300/1000u 500/1000 700/1000            | 4  | 60
                    unready pods alone never turn up into down      | 30  | 3 | 400/1000 500/1000u 700/1000u           | 3  | 40
                    unready pods don't count when pods are removed  | 50  | 3 | 100/1000 100/1000 900/1000u            | 1  | 10
                    pending pods use nothing when pods are added    | 50  | 3 | 900/1000 900/1000 -/1000p              | 4  | 90
                    missing values are zero when pods are added     | 30  | 3 | 300/1000 900/1000 -/1000               | 4  | 60
                    missing values are 100% when pods are removed   | 50  | 4 | 100/1000 100/1000 100/1000 -/1000      | 3  | 10
                    missing values never turn down into up          | 50  | 2 | 400/1000 -/1000                        | 2  | 40
                    pods that fail or go are as if not there        | 50  | 3 | 900/1000 900/1000f 900/1000d           | 2  | 90
                    """)
    void utilizationProposesReplicas(
            String behaviour, String target, int current, String pods, int replicas, int percent) {
        var metric = Seen.metric(UTILIZATION.formatted(target));
        var seen = Seen.of(Seen.autoscaler(1, 100, ""), current, pods);

        var plan =
                assertInstanceOf(
                        Proposal.class, MetricPlan.of(seen, metric, Seen.reading(pods)), behaviour);

        assertEquals(replicas, plan.replicas());
        assertEquals(percent, plan.status().getResource().getCurrent().getAverageUtilization());
        assertEquals("cpu resource utilization (percentage of request)", plan.name());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the average value of pods          | 3 | 20000/1 30000/1 40000/1 | 15 | 6 | 30
                    missing values are the target      | 3 | 10000/1 10000/1 -/1     | 20 | 2 | 10
                    """)
    void valuesOfPodsProposeReplicas(
            String behaviour, int current, String pods, String target, int replicas, String value) {
        var metric = Seen.metric(OF_PODS.formatted(target));
        var seen = Seen.of(Seen.autoscaler(1, 100, ""), current, pods);

        var plan =
                assertInstanceOf(
                        Proposal.class, MetricPlan.of(seen, metric, Seen.reading(pods)), behaviour);

        assertEquals(replicas, plan.replicas());
        assertEquals(value, plan.status().getPods().getCurrent().getAverageValue().toString());
        assertEquals("pods metric qps", plan.name());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            textBlock =
                    """
                    a value is shared by the ready pods   | "value":"10"        | 20000 | 6 | value=20
                    a value near its target is right      | "value":"10"        | 10500 | 4 | value=10500m
                    an average is of all pods             | "averageValue":"10" | 70000 | 7 | averageValue=17500m
                    an average near its target is right   | "averageValue":"10" | 41000 | 4 | averageValue=10250m
                    """)
    void totalsProposeReplicas(
            String behaviour, String target, long usage, int replicas, String current) {
        // Three of four pods are ready.
        var seen = Seen.of(Seen.autoscaler(1, 100, ""), 4, "1/1 1/1 1/1 1/1u");
        var reading = new Reading.Total(usage);

        var object = MetricPlan.of(seen, Seen.metric(OF_OBJECT.formatted(target)), reading);
        var external = MetricPlan.of(seen, external(target), reading);

        var ofObject = assertInstanceOf(Proposal.class, object, behaviour);
        var ofExternal = assertInstanceOf(Proposal.class, external, behaviour);
        assertEquals(replicas, ofObject.replicas());
        assertEquals(replicas, ofExternal.replicas());
        var value = ofExternal.status().getExternal().getCurrent();
        assertEquals(
                current,
                value.getValue() == null
                        ? "averageValue=" + value.getAverageValue()
                        : "value=" + value.getValue());
        assertEquals(
                "external metric queue(&LabelSelector{MatchLabels:map[string]string{q: a,},"
                        + "MatchExpressions:[]LabelSelectorRequirement{},})",
                ofExternal.name());
    }

    private static MetricSpec external(String target) {
        return Seen.metric(
                """
                {"type":"External","external":{"metric":{"name":"queue","selector":
                {"matchLabels":{"q":"a"}}},"target":{"type":"x",%s}}}\
                """
                        .formatted(target));
    }

    @Test
    void failuresSayWhatKubernetesSays() {
        var seen = Seen.of(Seen.autoscaler(1, 100, ""), 1, "1/1");
        var failed = new Reading.Failed("unable to fetch metrics from X: gone");

        assertEquals(
                new Failure(
                        "FailedGetResourceMetric",
                        "failed to get cpu utilization: unable to get metrics for resource cpu:"
                                + " unable to fetch metrics from X: gone",
                        "failed to get cpu resource metric value: failed to get cpu utilization:"
                                + " unable to get metrics for resource cpu: unable to fetch metrics"
                                + " from X: gone"),
                MetricPlan.of(seen, Seen.metric(UTILIZATION.formatted("50")), failed));
        assertEquals(
                new Failure(
                        "FailedGetPodsMetric",
                        "unable to get metric qps: unable to fetch metrics from X: gone",
                        "failed to get pods metric value: unable to get metric qps: unable to fetch"
                                + " metrics from X: gone"),
                MetricPlan.of(seen, Seen.metric(OF_PODS.formatted("5")), failed));
        assertEquals(
                "unable to get metric hits on Service shop/web: unable to fetch metrics from X: gone",
                problem(seen, OF_OBJECT.formatted("\"value\":\"1\""), failed));
    }

    @Test
    void podsThatCannotBeComparedAreNamed() {
        var metric = UTILIZATION.formatted("50");
        var none = Seen.of(Seen.autoscaler(1, 100, ""), 1, "");
        var unready = Seen.of(Seen.autoscaler(1, 100, ""), 1, "5/5p");
        var one = Seen.of(Seen.autoscaler(1, 100, ""), 1, "5/5");

        assertEquals(
                "failed to get cpu utilization: no pods returned by selector while calculating"
                        + " replica count",
                problem(none, metric, Seen.reading("5/5")));
        assertEquals(
                "failed to get cpu utilization: did not receive metrics for targeted pods (pods"
                        + " might be unready)",
                problem(unready, metric, Seen.reading("5/5p")));
        assertEquals(
                "failed to get memory utilization: missing request for memory in container c of Pod"
                        + " p0",
                problem(one, metric.replace("cpu", "memory"), Seen.reading("5/5")));
        assertEquals(
                "failed to get cpu utilization: container side not found in Pod p0",
                problem(one, OF_CONTAINER, Seen.reading("5/5")));
    }

    private static String problem(Observation seen, String metric, Reading reading) {
        return assertInstanceOf(Failure.class, MetricPlan.of(seen, Seen.metric(metric), reading))
                .problem();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    measured wholly while ready           | 00:08:00 | True  | 00:08:10 | 1
                    measured in part before it was ready  | 00:08:00 | True  | 00:09:50 | 0
                    unready while it starts               | 00:08:00 | False | 00:08:10 | 0
                    unready long after its start          | 00:00:00 | False | 00:08:00 | 1
                    never ready since its start           | 00:00:00 | False | 00:00:10 | 0
                    """)
    void cpuOfStartingPodsDoesNotCount(
            String behaviour, String started, String ready, String since, int counted) {
        Pod pod =
                new PodBuilder()
                        .withNewMetadata()
                        .withName("p")
                        .endMetadata()
                        .withNewStatus()
                        .withPhase("Running")
                        .withStartTime("2026-01-01T" + started + "Z")
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus(ready)
                        .withLastTransitionTime("2026-01-01T" + since + "Z")
                        .endCondition()
                        .endStatus()
                        .build();
        Instant measured = NOW.minusSeconds(5);
        var samples = Map.of("p", new Sample(1, measured, Duration.ofSeconds(30)));

        var cpu = PodGroups.of(List.of(pod), samples, true, AutoscalerConfig.DEFAULT, NOW);
        var other = PodGroups.of(List.of(pod), samples, false, AutoscalerConfig.DEFAULT, NOW);

        assertEquals(counted, cpu.ready(), behaviour);
        assertEquals(1, other.ready(), "only CPU is higher at the start");
    }
}
