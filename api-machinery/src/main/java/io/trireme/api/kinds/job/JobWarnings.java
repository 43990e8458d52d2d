package io.trireme.api.kinds.job;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRulesBuilder.Advice;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.kinds.pod.PodWarnings;

import tools.jackson.databind.JsonNode;

/** Warnings for Jobs and CronJobs. */
final class JobWarnings {
    private static final long TRACKED_COMPLETIONS_MAX = 100_000;
    private static final long TRACKED_PARALLELISM_MAX = 10_000;

    private JobWarnings() {}

    /**
     * @param spec the path of the Job's spec
     */
    static Advice of(String spec) {
        return (object, before, warnings) -> {
            if (before.filter(old -> Fields.same(old.path("spec"), object.path("spec")))
                    .isEmpty()) {
                Warnings.each(object, "", spec, (job, at) -> indexes(job, at, warnings));
            }
            PodWarnings.ofNamedTemplate(spec + ".template").add(object, before, warnings);
            if (before.isPresent() && Fields.text(object, "spec", "schedule").contains("TZ")) {
                warnings.add(
                        "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see"
                                + " https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details");
            }
        };
    }

    private static void indexes(JsonNode spec, String field, Warnings warnings) {
        if (JobSpecCheck.indexed(spec)
                && Fields.number(spec, "completions") > TRACKED_COMPLETIONS_MAX
                && Fields.number(spec, "parallelism") > TRACKED_PARALLELISM_MAX) {
            warnings.add(
                    field,
                    "In Indexed Jobs with a number of completions higher than 10^5 and a parallelism"
                            + " higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail");
        }
    }
}
