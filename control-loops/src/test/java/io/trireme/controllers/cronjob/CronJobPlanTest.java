package io.trireme.controllers.cronjob;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class CronJobPlanTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:10:30Z");
    private static final String SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";

    /**
     * Each row: the behaviour, spec and status of a CronJob made at 23:30, its Jobs {@code a},
     * {@code b}, … and what is to be done at 00:10:30. A Job {@code run}s, ended {@code ok} or
     * {@code fail}ed; the status lists it as active with {@code +}; {@code *} was started by the
     * schedule at 00:10.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
the next time comes               | 'schedule':'30 * * * *' | | | again 1170
a time has come                   | 'schedule':'* * * * *' | | | start 00:10, again 30
it has been started               | 'schedule':'* * * * *' | 'lastScheduleTime':'2026-01-01T00:10:00Z' | | again 30
only the last missed time starts  | 'schedule':'*/4 * * * *' | 'lastScheduleTime':'2026-01-01T00:00:00Z' | | start 00:08, again 90
more than 100 missed times        | 'schedule':'* * * * *' | 'lastScheduleTime':'2025-12-31T21:00:00Z' | | TooManyMissedTimes, start 00:10, again 30
just 100 missed times             | 'schedule':'* * * * *' | 'lastScheduleTime':'2025-12-31T22:30:00Z' | | start 00:10, again 30
101 of them                       | 'schedule':'* * * * *' | 'lastScheduleTime':'2025-12-31T22:29:00Z' | | TooManyMissedTimes, start 00:10, again 30
most of them too late to count    | 'schedule':'* * * * *','startingDeadlineSeconds':6000 | 'lastScheduleTime':'2025-12-31T21:00:00Z' | | start 00:10, again 30
more than 100 still in time       | 'schedule':'* * * * *','startingDeadlineSeconds':6060 | 'lastScheduleTime':'2025-12-31T21:00:00Z' | | TooManyMissedTimes, start 00:10, again 30
many missed, and one runs         | 'schedule':'* * * * *','concurrencyPolicy':'Forbid' | 'lastScheduleTime':'2025-12-31T21:00:00Z' | run+ | TooManyMissedTimes, JobAlreadyActive, active a, again 30
many missed, the last too late    | 'schedule':'*/2 * * * *','startingDeadlineSeconds':20 | 'lastScheduleTime':'2025-12-31T12:00:00Z' | | again 90
a pause counts from the last time | 'schedule':'@every 1h' | 'lastScheduleTime':'2025-12-31T23:40:00Z' | | again 1770
a pause longer than the deadline  | 'schedule':'@every 10m','startingDeadlineSeconds':60 | 'lastScheduleTime':'2026-01-01T00:00:00Z' | | start 00:10, again 570
and one that is over for too long | 'schedule':'@every 10m','startingDeadlineSeconds':20 | 'lastScheduleTime':'2026-01-01T00:00:00Z' | | again 570
too late to start                 | 'schedule':'* * * * *','startingDeadlineSeconds':20 | | | again 30
still in time                     | 'schedule':'* * * * *','startingDeadlineSeconds':40 | 'lastScheduleTime':'2025-12-31T21:00:00Z' | | start 00:10, again 30
the largest deadline              | 'schedule':'* * * * *','startingDeadlineSeconds':9223372036854775807 | | | start 00:10, again 30
minutes missed for 2,000 years    | 'schedule':'* * * * *','timeZone':'Europe/Berlin' | 'lastScheduleTime':'0026-01-01T00:00:00Z' | | TooManyMissedTimes, start 00:10, again 30
seconds missed for 2,000 years    | 'schedule':'@every 1s' | 'lastScheduleTime':'0026-01-01T00:00:00Z' | | TooManyMissedTimes, start 00:10, again 1
the largest history limits        | 'schedule':'30 * * * *','successfulJobsHistoryLimit':2147483647,'failedJobsHistoryLimit':2147483647 | | ok fail | succeeded, again 1170
suspended                         | 'schedule':'* * * * *','suspend':true | | | nothing
a time that never comes           | 'schedule':'0 0 31 2 *' | | | InvalidSchedule
a time zone                       | 'schedule':'0 1 * * *','timeZone':'Europe/Berlin' | | | start 00:00, again 85770
an unknown time zone              | 'schedule':'0 1 * * *','timeZone':'Mars/North' | | | UnknownTimeZone
an unreadable schedule            | 'schedule':'soon' | | | UnparseableSchedule
a zone in the schedule            | 'schedule':'TZ=Europe/Berlin 0 1 * * *' | | | UnsupportedSchedule, start 00:00, again 85770
Jobs may run side by side         | 'schedule':'* * * * *' | | run+ | start 00:10, active a, again 30
or not                            | 'schedule':'* * * * *','concurrencyPolicy':'Forbid' | | run+ | JobAlreadyActive, active a, again 30
or replace each other             | 'schedule':'* * * * *','concurrencyPolicy':'Replace' | | run+ | delete a, start 00:10, again 30
a Job has ended                   | 'schedule':'30 * * * *' | | ok+ | SawCompletedJob, succeeded, again 1170
a Job has failed                  | 'schedule':'30 * * * *' | | fail+ | SawCompletedJob, again 1170
old successes go                  | 'schedule':'30 * * * *','successfulJobsHistoryLimit':1 | | ok ok fail ok run+ | delete a b, succeeded, active e, again 1170
a success that is not kept counts | 'schedule':'30 * * * *','successfulJobsHistoryLimit':0 | | ok+ | delete a, succeeded, again 1170
old failures go                   | 'schedule':'30 * * * *','failedJobsHistoryLimit':0 | | ok fail+ | delete b, succeeded, again 1170
an active Job is missing          | 'schedule':'30 * * * *' | 'active':[{'name':'x','uid':'uid-gone'}] | | MissingJob, again 1170
a start that was cut short        | 'schedule':'* * * * *' | | run* | active a, again 30
its Job has ended meanwhile       | 'schedule':'* * * * *' | | ok* | SawCompletedJob, succeeded, again 30
and is not to be kept             | 'schedule':'* * * * *','failedJobsHistoryLimit':0 | | fail* | delete a, again 30
a Job that was started by hand    | 'schedule':'* * * * *','concurrencyPolicy':'Forbid' | | run | UnexpectedJob, start 00:10, again 30
""")
    void plans(String behaviour, String spec, String status, String jobs, String expected) {
        List<Job> owned = jobs(jobs);
        CronJob cronJob = cronJob(spec, status, owned);
        var state = new CronJobState(cronJob, owned, Set.of("uid-gone"), Instant.MIN);

        assertEquals(expected, describe(CronJobPlan.of(state, NOW)));
    }

    @Test
    void timesBeforeAChangeOfTheScheduleAreNotMissed() {
        CronJob cronJob = cronJob("'schedule':'* * * * *'", null, List.of());
        var state = new CronJobState(cronJob, List.of(), Set.of(), NOW.minusSeconds(10));

        assertEquals("again 30", describe(CronJobPlan.of(state, NOW)));
    }

    @Test
    void aJobCarriesItsTimeInNameAndAnnotation() {
        CronJob cronJob =
                cronJob("'schedule':'0 1 * * *','timeZone':'Europe/Berlin'", null, List.of());
        var state = new CronJobState(cronJob, List.of(), Set.of(), Instant.MIN);

        Job job = CronJobPlan.of(state, NOW).start().orElseThrow();

        assertEquals("cj-29453760", job.getMetadata().getName());
        assertEquals(
                "2026-01-01T01:00:00+01:00", job.getMetadata().getAnnotations().get(SCHEDULED));
        assertEquals("y", job.getMetadata().getAnnotations().get("x"));
        assertEquals("template", job.getMetadata().getLabels().get("from"));
        assertEquals("CronJob", job.getMetadata().getOwnerReferences().getFirst().getKind());
        assertEquals(7, job.getSpec().getBackoffLimit());
    }

    private static CronJob cronJob(String spec, String status, List<Job> jobs) {
        String json =
                """
                {'apiVersion':'batch/v1','kind':'CronJob',
                 'metadata':{'name':'cj','namespace':'shop','uid':'uid-cj',
                             'creationTimestamp':'2025-12-31T23:30:00Z'},
                 'spec':{'concurrencyPolicy':'Allow','jobTemplate':{
                            'metadata':{'labels':{'from':'template'},'annotations':{'x':'y'}},
                            'spec':{'backoffLimit':7}},%s},
                 'status':{%s}}
                """
                        .formatted(spec, status == null ? "" : status)
                        .replace('\'', '"');
        CronJob cronJob = ObjectCodec.read(json.getBytes(StandardCharsets.UTF_8), CronJob.class);
        var builder = new CronJobBuilder(cronJob);
        for (Job job : jobs) {
            if (job.getMetadata().getLabels().containsKey("listed")) {
                builder.editStatus().addToActive(ScheduledJobs.reference(job)).endStatus();
            }
        }
        return builder.build();
    }

    private static List<Job> jobs(String words) {
        List<Job> jobs = new ArrayList<>();
        if (words != null) {
            for (String word : words.split(" ", -1)) {
                jobs.add(job((char) ('a' + jobs.size()) + "", word));
            }
        }
        return jobs;
    }

    /** A label marks those that the status lists. */
    private static Job job(String name, String word) {
        var builder =
                new JobBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace("shop")
                        .withUid("uid-" + name)
                        .endMetadata()
                        .withNewSpec()
                        .endSpec()
                        .withNewStatus()
                        .withStartTime("2026-01-01T00:00:0" + (name.charAt(0) - 'a') + "Z")
                        .endStatus();
        if (word.endsWith("+")) {
            builder.editMetadata().addToLabels("listed", "true").endMetadata();
        } else if (word.endsWith("*")) {
            builder.editMetadata()
                    .addToAnnotations(SCHEDULED, "2026-01-01T00:10:00Z")
                    .endMetadata();
        }
        if (!word.startsWith("run")) {
            boolean ok = word.startsWith("ok");
            builder.editStatus()
                    .withCompletionTime(ok ? "2026-01-01T00:01:00Z" : null)
                    .addNewCondition()
                    .withType(ok ? "Complete" : "Failed")
                    .withStatus("True")
                    .endCondition()
                    .endStatus();
        }
        return builder.build();
    }

    private static String describe(CronJobPlan plan) {
        List<String> steps = new ArrayList<>();
        plan.notices().forEach(notice -> steps.add(notice.reason()));
        String deleted =
                Stream.concat(plan.replaced().stream(), plan.history().stream())
                        .map(job -> " " + job.getMetadata().getName())
                        .collect(Collectors.joining());
        if (!deleted.isEmpty()) {
            steps.add("delete" + deleted);
        }
        plan.start()
                .flatMap(ScheduledJobs::time)
                .ifPresent(time -> steps.add("start " + time.toString().substring(11, 16)));
        Optional.ofNullable(plan.status().getLastSuccessfulTime())
                .ifPresent(_ -> steps.add("succeeded"));
        plan.status().getActive().forEach(one -> steps.add("active " + one.getName()));
        plan.lookAgain().ifPresent(delay -> steps.add("again " + delay.toSeconds()));
        return steps.isEmpty() ? "nothing" : String.join(", ", steps);
    }
}
