package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ExternalMetricSource;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricTarget;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ObjectMetricSource;
import io.fabric8.kubernetes.api.model.autoscaling.v2.PodsMetricSource;
import io.trireme.api.quantity.Quantity.Format;
import io.trireme.controllers.horizontalpodautoscaler.PodEstimate.Impossible;
import io.trireme.controllers.horizontalpodautoscaler.PodEstimate.Replicas;
import io.trireme.controllers.workload.SelectorText;

import java.math.BigDecimal;
import java.util.Optional;

/** What one metric of an autoscaler asks for; the words are Kubernetes'. */
sealed interface MetricPlan {
    /**
     * @param name of the metric, as reasons to scale mention it
     */
    record Proposal(int replicas, String name, MetricStatus status) implements MetricPlan {}

    /**
     * @param event reason of the event that says so, and of the condition
     * @param problem what the event says
     * @param summary what is said of all metrics together
     */
    record Failure(String event, String problem, String summary) implements MetricPlan {}

    static MetricPlan of(Observation seen, MetricSpec metric, Reading reading) {
        return switch (metric.getType()) {
            case "Resource" ->
                    resource(
                            seen,
                            metric.getResource().getName(),
                            "",
                            metric.getResource().getTarget(),
                            reading);
            case "ContainerResource" ->
                    resource(
                            seen,
                            metric.getContainerResource().getName(),
                            metric.getContainerResource().getContainer(),
                            metric.getContainerResource().getTarget(),
                            reading);
            case "Pods" -> pods(seen, metric.getPods(), reading);
            case "Object" -> object(seen, metric.getObject(), reading);
            case "External" -> external(seen, metric.getExternal(), reading);
            case String type -> {
                String problem = "unknown metric source type \"" + type + "\"";
                yield new Failure("InvalidMetricSourceType", problem, problem);
            }
        };
    }

    /**
     * Of a resource that pods ask for.
     *
     * @param container the only one that counts; empty for all
     */
    private static MetricPlan resource(
            Observation seen, String name, String container, MetricTarget target, Reading reading) {
        boolean all = container.isEmpty();
        return switch (usage(seen, reading, target, name, container)) {
            case Impossible(String why) ->
                    new Failure(
                            all ? "FailedGetResourceMetric" : "FailedGetContainerResourceMetric",
                            why,
                            "failed to get %s metric value: %s"
                                    .formatted(
                                            all ? name + " resource" : container + " container",
                                            why));
            case Replicas replicas ->
                    new Proposal(
                            replicas.count(),
                            replicas.percent().isEmpty()
                                    ? name + " resource"
                                    : name
                                            + (all ? "" : " container")
                                            + " resource utilization (percentage of request)",
                            status(name, container, replicas));
        };
    }

    private static MetricStatus status(String name, String container, Replicas replicas) {
        // Memory is measured in bytes and said in Mi.
        Format format = name.equals("memory") ? Format.BINARY_SI : Format.DECIMAL_SI;
        MetricValueStatus current =
                new MetricValueStatusBuilder()
                        .withAverageUtilization(replicas.percent().orElse(null))
                        .withAverageValue(quantity(replicas.milliUsage(), format))
                        .build();
        return container.isEmpty()
                ? new MetricStatusBuilder()
                        .withType("Resource")
                        .withNewResource()
                        .withName(name)
                        .withCurrent(current)
                        .endResource()
                        .build()
                : new MetricStatusBuilder()
                        .withType("ContainerResource")
                        .withNewContainerResource()
                        .withName(name)
                        .withContainer(container)
                        .withCurrent(current)
                        .endContainerResource()
                        .build();
    }

    private static PodEstimate usage(
            Observation seen, Reading reading, MetricTarget target, String name, String container) {
        Quantity average = target.getAverageValue();
        Integer percent = target.getAverageUtilization();
        if (average == null && percent == null) {
            return new Impossible(
                    "invalid resource metric source: neither an average utilization target nor an"
                            + " average value (usage) target was set");
        }
        String context =
                "failed to get " + name + (average == null ? " utilization: " : " usage: ");
        PodEstimate estimate =
                switch (reading) {
                    case Reading.Failed(String why) ->
                            new Impossible(
                                    "unable to get metrics for resource " + name + ": " + why);
                    case Reading.Total _ -> throw new IllegalArgumentException("not of pods");
                    case Reading.OfPods values when average != null ->
                            average(seen, values, milli(average), name.equals("cpu"));
                    case Reading.OfPods values ->
                            utilization(seen, values, percent, name, container);
                };
        return estimate instanceof Impossible(String why)
                ? new Impossible(context + why)
                : estimate;
    }

    private static PodEstimate average(
            Observation seen, Reading.OfPods values, long target, boolean cpu) {
        var samples = values.samples();
        var groups = PodGroups.of(seen.pods(), samples, cpu, seen.config(), seen.time().wall());
        Optional<Impossible> problem = PodEstimate.problem(seen.pods(), groups, samples);
        return problem.isPresent()
                ? problem.get()
                : PodEstimate.of(
                        seen.current(),
                        groups,
                        samples,
                        new PodEstimate.AverageValue(target),
                        seen.tolerance());
    }

    private static PodEstimate utilization(
            Observation seen, Reading.OfPods values, int percent, String name, String container) {
        var samples = values.samples();
        var groups =
                PodGroups.of(
                        seen.pods(),
                        samples,
                        name.equals("cpu"),
                        seen.config(),
                        seen.time().wall());
        Optional<Impossible> problem = PodEstimate.problem(seen.pods(), groups, samples);
        if (problem.isPresent()) {
            return problem.get();
        }
        PodRequests requests = PodRequests.of(seen.pods(), name, container);
        return requests.problem().isEmpty()
                ? PodEstimate.of(
                        seen.current(),
                        groups,
                        samples,
                        new PodEstimate.Utilization(percent, requests.milliByPod()),
                        seen.tolerance())
                : new Impossible(requests.problem());
    }

    private static MetricPlan pods(Observation seen, PodsMetricSource metric, Reading reading) {
        String name = metric.getMetric().getName();
        PodEstimate estimate =
                switch (reading) {
                    case Reading.Failed(String why) ->
                            new Impossible("unable to get metric " + name + ": " + why);
                    case Reading.Total _ -> throw new IllegalArgumentException("not of pods");
                    case Reading.OfPods values ->
                            average(
                                    seen,
                                    values,
                                    milli(metric.getTarget().getAverageValue()),
                                    false);
                };
        return switch (estimate) {
            case Impossible(String why) ->
                    new Failure(
                            "FailedGetPodsMetric", why, "failed to get pods metric value: " + why);
            case Replicas replicas ->
                    new Proposal(
                            replicas.count(),
                            "pods metric " + name,
                            new MetricStatusBuilder()
                                    .withType("Pods")
                                    .withNewPods()
                                    .withMetric(metric.getMetric())
                                    .withNewCurrent()
                                    .withAverageValue(quantity(replicas.milliUsage()))
                                    .endCurrent()
                                    .endPods()
                                    .build());
        };
    }

    private static MetricPlan object(Observation seen, ObjectMetricSource metric, Reading reading) {
        String name = metric.getMetric().getName();
        var described = metric.getDescribedObject();
        boolean average = metric.getTarget().getAverageValue() != null;
        String unable =
                "unable to get metric %s on %s %s/%s: "
                        .formatted(
                                name,
                                described.getKind(),
                                seen.autoscaler().getMetadata().getNamespace(),
                                described.getName());
        return switch (TotalEstimate.of(seen, metric.getTarget(), reading, unable)) {
            case TotalEstimate.Impossible(String why) ->
                    new Failure(
                            "FailedGetObjectMetric",
                            why,
                            "failed to get object metric value: "
                                    + (average ? "failed to get " + name + " object metric: " : "")
                                    + why);
            case TotalEstimate.Replicas(int count, long usage) ->
                    new Proposal(
                            count,
                            average
                                    ? external(name, metric.getMetric().getSelector())
                                    : described.getKind() + " metric " + name,
                            new MetricStatusBuilder()
                                    .withType("Object")
                                    .withNewObject()
                                    .withDescribedObject(described)
                                    .withMetric(metric.getMetric())
                                    .withCurrent(current(average, usage))
                                    .endObject()
                                    .build());
        };
    }

    private static MetricPlan external(
            Observation seen, ExternalMetricSource metric, Reading reading) {
        String name = metric.getMetric().getName();
        LabelSelector selector = metric.getMetric().getSelector();
        boolean average = metric.getTarget().getAverageValue() != null;
        String unable =
                "unable to get external metric %s/%s/%s: "
                        .formatted(
                                seen.autoscaler().getMetadata().getNamespace(),
                                name,
                                SelectorText.of(selector));
        return switch (TotalEstimate.of(seen, metric.getTarget(), reading, unable)) {
            case TotalEstimate.Impossible(String why) ->
                    new Failure(
                            "FailedGetExternalMetric",
                            why,
                            "failed to get %s external metric value: ".formatted(name)
                                    + (average
                                            ? "failed to get " + name + " external metric: "
                                            : "failed to get external metric " + name + ": ")
                                    + why);
            case TotalEstimate.Replicas(int count, long usage) ->
                    new Proposal(
                            count,
                            external(name, selector),
                            new MetricStatusBuilder()
                                    .withType("External")
                                    .withNewExternal()
                                    .withMetric(metric.getMetric())
                                    .withCurrent(current(average, usage))
                                    .endExternal()
                                    .build());
        };
    }

    private static String external(String name, LabelSelector selector) {
        return "external metric " + name + "(" + SelectorText.of(selector) + ")";
    }

    private static MetricValueStatus current(boolean average, long milli) {
        return new MetricValueStatusBuilder()
                .withAverageValue(average ? quantity(milli) : null)
                .withValue(average ? null : quantity(milli))
                .build();
    }

    private static Quantity quantity(long milli) {
        return quantity(milli, Format.DECIMAL_SI);
    }

    private static Quantity quantity(long milli, Format format) {
        var amount = new io.trireme.api.quantity.Quantity(BigDecimal.valueOf(milli, 3), format);
        return new Quantity(amount.toString());
    }

    /** Thousandths of an amount. */
    static long milli(Quantity amount) {
        return io.trireme.api.quantity.Quantity.parse(amount.toString()).milliValue();
    }
}
