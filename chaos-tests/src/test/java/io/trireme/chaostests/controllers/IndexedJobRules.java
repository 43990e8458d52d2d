package io.trireme.chaostests.controllers;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Indexed Jobs none of whose pods fails: one pod for each index, no more at once than may run, and
 * each counted once. Alone in their namespace.
 */
public final class IndexedJobRules implements Rules {
    private static final String JOBS = "batch/jobs";
    private static final String INDEX = "batch.kubernetes.io/job-completion-index";

    private record JobState(int completions, int parallelism, int succeeded, int failed) {
        static final JobState UNKNOWN = new JobState(0, 0, 0, 0);

        static JobState of(JsonNode job) {
            return new JobState(
                    job.path("spec").path("completions").asInt(1),
                    job.path("spec").path("parallelism").asInt(1),
                    job.path("status").path("succeeded").asInt(0),
                    job.path("status").path("failed").asInt(0));
        }
    }

    private final PodsSoFar pods = new PodsSoFar();
    private final TreeMap<String, JobState> jobs = new TreeMap<>();

    /** The pod of each {@code JOB/INDEX}. */
    private final TreeMap<String, String> podsByIndex = new TreeMap<>();

    private final List<String> found = new ArrayList<>();

    @Override
    public void check(ObjectChange change) {
        if (change.is(JOBS)) {
            change.object().ifPresent(job -> checkJob(change, JobState.of(job)));
        } else if (change.is(ObjectId.PODS)) {
            pods.add(change).ifPresent(pod -> checkNew(pod, change));
        }
    }

    private void checkJob(ObjectChange change, JobState now) {
        var before = jobs.put(change.id().name(), now);
        if (before != null && now.succeeded() < before.succeeded()) {
            found.add(
                    "at %d %d pods of %s had succeeded, and %d before"
                            .formatted(
                                    change.revision(),
                                    now.succeeded(),
                                    change.id().name(),
                                    before.succeeded()));
        }
    }

    private void checkNew(PodState pod, ObjectChange change) {
        var annotations = change.object().orElseThrow().path("metadata").path("annotations");
        String index = pod.owner() + "/" + annotations.path(INDEX).asString("");
        String other = podsByIndex.put(index, pod.name());
        if (other != null) {
            found.add(
                    "%s has %s and, made at %d, %s"
                            .formatted(index, other, change.revision(), pod.name()));
        }
        int limit = jobs.getOrDefault(pod.owner(), JobState.UNKNOWN).parallelism();
        if (pods.active(pod.owner()) > limit) {
            found.add(
                    "with %s, made at %d, %d pods run, and %d may"
                            .formatted(
                                    pod.name(),
                                    change.revision(),
                                    pods.active(pod.owner()),
                                    limit));
        }
    }

    @Override
    public List<String> violations() {
        var all = new ArrayList<>(found);
        jobs.forEach((name, job) -> {
            if (job.succeeded() != job.completions() || job.failed() != 0) {
                all.add(
                        "%s ended with %d pods succeeded and %d failed, of %d"
                                .formatted(name, job.succeeded(), job.failed(), job.completions()));
            }
            long indexes =
                    podsByIndex.keySet().stream()
                            .filter(index -> index.startsWith(name + "/"))
                            .count();
            if (indexes != job.completions()) {
                all.add(
                        "%s had pods for %d indexes of %d"
                                .formatted(name, indexes, job.completions()));
            }
        });
        return all;
    }
}
