package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.PodTemplates;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** How a Job's pods are made and marked. */
final class JobPods {
    /** The finalizer of a pod whose end is not counted yet. */
    static final String TRACKING = "batch.kubernetes.io/job-tracking";

    /** Both an annotation and a label. */
    private static final String INDEX = "batch.kubernetes.io/job-completion-index";

    private static final String FAILURES = "batch.kubernetes.io/job-index-failure-count";
    private static final String IGNORED = "batch.kubernetes.io/job-index-ignored-failure-count";
    private static final String INDEX_VARIABLE = "JOB_COMPLETION_INDEX";

    /** What a generated name leaves of 63 characters for its prefix. */
    private static final int PREFIX_LENGTH_MAX = 58;

    private static final int DIGITS_MAX = 10;

    private JobPods() {}

    /** Whether it bears the tracking finalizer. */
    static boolean tracked(Pod pod) {
        return Finalizers.has(pod, TRACKING);
    }

    /** The completion index; empty for a pod without a valid one. */
    static OptionalInt index(Pod pod) {
        return number(pod, INDEX);
    }

    /**
     * Whether a pod that was just created counts for the Job, and for the index it was meant for.
     */
    static boolean recognized(Job job, Pod wanted, Pod stored) {
        return ClaimPlan.claims(job, job.getSpec().getSelector(), stored)
                && (index(wanted).isEmpty() || index(wanted).equals(index(stored)));
    }

    /** Failures of earlier pods of the same index that counted. */
    static int failures(Pod pod) {
        return number(pod, FAILURES).orElse(0);
    }

    /** All failures of earlier pods of the same index. */
    static long allFailures(Pod pod) {
        return (long) failures(pod) + number(pod, IGNORED).orElse(0);
    }

    /** Users can write annotations, so anything may stand there. */
    private static OptionalInt number(Pod pod, String annotation) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        String text = annotations == null ? null : annotations.get(annotation);
        if (text == null || text.isEmpty() || text.length() > DIGITS_MAX) {
            return OptionalInt.empty();
        }
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return OptionalInt.empty();
            }
            number = number * 10 + digit;
        }
        return number > Integer.MAX_VALUE ? OptionalInt.empty() : OptionalInt.of((int) number);
    }

    /** A new pod of a Job without indexes; the server completes its name. */
    static Pod create(Job job) {
        Pod pod =
                PodTemplates.newPod(
                        job,
                        Owners.controllerReference(job, "batch/v1", "Job"),
                        job.getSpec().getTemplate());
        return tracked(pod)
                ? pod
                : new PodBuilder(pod)
                        .editMetadata()
                        .addToFinalizers(TRACKING)
                        .endMetadata()
                        .build();
    }

    /**
     * A new pod for an index.
     *
     * @param replaced the failed pod of the index whose failures the new one has to know, if they
     *     are counted by index
     */
    static Pod create(Job job, int index, Optional<Pod> replaced) {
        String number = Integer.toString(index);
        Pod pod = create(job);
        var builder =
                new PodBuilder(pod)
                        .editMetadata()
                        .withGenerateName(namePrefix(job.getMetadata().getName(), number))
                        .addToAnnotations(INDEX, number)
                        .addToLabels(INDEX, number)
                        .endMetadata()
                        .editOrNewSpec()
                        .withHostname(job.getMetadata().getName() + "-" + number)
                        .withContainers(withIndexVariable(pod.getSpec().getContainers()))
                        .withInitContainers(withIndexVariable(pod.getSpec().getInitContainers()))
                        .endSpec();
        if (job.getSpec().getBackoffLimitPerIndex() != null) {
            builder.editMetadata().addToAnnotations(failureCounts(job, replaced)).endMetadata();
        }
        return builder.build();
    }

    private static String namePrefix(String job, String index) {
        String suffix = "-" + index + "-";
        int length = Math.min(job.length(), PREFIX_LENGTH_MAX - suffix.length());
        return job.substring(0, length) + suffix;
    }

    private static Map<String, String> failureCounts(Job job, Optional<Pod> replaced) {
        if (replaced.isEmpty()) {
            return Map.of(FAILURES, "0");
        }
        Pod before = replaced.get();
        boolean counts = PodFailure.of(job.getSpec().getPodFailurePolicy(), before).counts();
        int failures = Counts.saturated(failures(before) + (counts ? 1L : 0L));
        int ignored = Counts.saturated(allFailures(before) + 1 - failures);
        return ignored == 0
                ? Map.of(FAILURES, Integer.toString(failures))
                : Map.of(FAILURES, Integer.toString(failures), IGNORED, Integer.toString(ignored));
    }

    private static List<Container> withIndexVariable(List<Container> containers) {
        List<Container> all = new ArrayList<>();
        for (Container container : containers) {
            boolean set =
                    container.getEnv().stream()
                            .anyMatch(variable -> variable.getName().equals(INDEX_VARIABLE));
            all.add(
                    set
                            ? container
                            : new ContainerBuilder(container)
                                    .addToEnv(
                                            new EnvVarBuilder()
                                                    .withName(INDEX_VARIABLE)
                                                    .withNewValueFrom()
                                                    .withNewFieldRef()
                                                    .withFieldPath(
                                                            "metadata.labels['" + INDEX + "']")
                                                    .endFieldRef()
                                                    .endValueFrom()
                                                    .build())
                                    .build());
        }
        return all;
    }
}
