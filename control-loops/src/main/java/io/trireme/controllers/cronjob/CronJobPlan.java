package io.trireme.controllers.cronjob;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsLast;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.api.kinds.job.CronSchedule;
import io.trireme.api.kinds.job.TimeZones;
import io.trireme.api.pod.Timestamps;
import io.trireme.api.text.GoText;
import io.trireme.controllers.loop.Notice;
import io.trireme.controllers.workload.JobStates;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What a CronJob needs now. */
final class CronJobPlan {
    private final CronJobState state;
    private final CronJob cronJob;
    private final Instant now;
    private final CronJobStatus status;

    /** Jobs whose start was cut short before the status could tell of it. */
    private final List<Job> untold = new ArrayList<>();

    private final List<Job> history = new ArrayList<>();
    private final List<Job> replaced = new ArrayList<>();
    private final List<Notice> notices = new ArrayList<>();
    private Optional<Job> start = Optional.empty();
    private Optional<Duration> lookAgain = Optional.empty();

    private CronJobPlan(CronJobState state, Instant now) {
        this.state = state;
        this.cronJob = state.cronJob();
        this.now = now;
        this.status = status(cronJob);
    }

    static CronJobPlan of(CronJobState state, Instant now) {
        var plan = new CronJobPlan(state, now);
        CronJobSpec spec = plan.cronJob.getSpec();
        state.jobs().stream().filter(plan::isUntold).forEach(plan.untold::add);
        plan.untold.forEach(job -> plan.scheduled(ScheduledJobs.time(job).orElseThrow()));
        state.jobs().forEach(plan::noteSuccess);
        plan.dropHistory("Complete", spec.getSuccessfulJobsHistoryLimit());
        plan.dropHistory("Failed", spec.getFailedJobsHistoryLimit());
        state.jobs().stream().filter(job -> !plan.history.contains(job)).forEach(plan::lookAt);
        plan.dropMissing();
        if (plan.cronJob.getMetadata().getDeletionTimestamp() == null
                && !Boolean.TRUE.equals(spec.getSuspend())) {
            plan.findSchedule().ifPresent(plan::planStart);
        }
        return plan;
    }

    /** A copy of a CronJob's status; an absent one is empty. */
    private static CronJobStatus status(CronJob cronJob) {
        return cronJob.getStatus() == null
                ? new CronJobStatus()
                : new CronJobStatusBuilder(cronJob.getStatus()).build();
    }

    boolean changesStatus() {
        return !status.equals(status(cronJob));
    }

    /** The status without the Job that is to start. */
    CronJobStatus status() {
        return status;
    }

    /** Ended Jobs to delete, but only when the status tells of their starts. */
    List<Job> history() {
        return history;
    }

    /** Whether the stored status lacks the start of a Job. */
    boolean isUnrecorded(Job job) {
        return untold.contains(job);
    }

    /** Active Jobs to delete before one is started. */
    List<Job> replaced() {
        return replaced;
    }

    /** The Job to make. */
    Optional<Job> start() {
        return start;
    }

    List<Notice> notices() {
        return notices;
    }

    /** When the next start is due. */
    Optional<Duration> lookAgain() {
        return lookAgain;
    }

    private void note(String reason, String message) {
        notices.add(Notice.normal(reason, message));
    }

    private void warn(String reason, String message) {
        notices.add(Notice.warning(reason, message));
    }

    /**
     * @param limit how many to keep; null for all
     */
    private void dropHistory(String end, Integer limit) {
        List<Job> ended =
                state.jobs().stream()
                        .filter(job -> JobStates.condition(job.getStatus(), end).isPresent())
                        .filter(job -> job.getMetadata().getDeletionTimestamp() == null)
                        .sorted(
                                comparing(
                                                (Job job) -> job.getStatus().getStartTime(),
                                                nullsLast(naturalOrder()))
                                        .thenComparing(job -> job.getMetadata().getName()))
                        .toList();
        if (limit != null && ended.size() > limit) {
            List<Job> oldest = ended.subList(0, ended.size() - limit);
            oldest.forEach(this::forget);
            history.addAll(oldest);
        }
    }

    private boolean forget(Job job) {
        return status.getActive().removeIf(refersTo(job));
    }

    private static Predicate<ObjectReference> refersTo(Job job) {
        return one -> one.getUid().equals(job.getMetadata().getUid());
    }

    private void noteSuccess(Job job) {
        JobStates.condition(job.getStatus(), "Complete")
                .map(_ -> job.getStatus().getCompletionTime())
                .filter(completion -> isLater(completion, status.getLastSuccessfulTime()))
                .ifPresent(status::setLastSuccessfulTime);
    }

    private void lookAt(Job job) {
        String name = job.getMetadata().getName();
        var end = JobStates.end(job);
        if (end.isPresent()) {
            if (forget(job) || untold.contains(job)) {
                note(
                        "SawCompletedJob",
                        "Saw completed job: %s, condition: %s"
                                .formatted(name, end.get().getType()));
            }
        } else if (status.getActive().stream().noneMatch(refersTo(job))) {
            if (ScheduledJobs.time(job).isPresent()) {
                status.getActive().add(ScheduledJobs.reference(job));
            } else {
                warn(
                        "UnexpectedJob",
                        "Saw a job that the controller did not create or forgot: " + name);
            }
        }
    }

    private boolean isUntold(Job job) {
        return ScheduledJobs.time(job)
                .filter(time -> isLater(Timestamps.format(time), status.getLastScheduleTime()))
                .isPresent();
    }

    private static boolean isLater(String time, String than) {
        return time != null && (than == null || Instant.parse(time).isAfter(Instant.parse(than)));
    }

    /** Puts a Job that was just made into the status. */
    void started(Job job, Instant time) {
        forget(job); // A schedule of seconds finds the Job of the same minute again.

        status.getActive().add(ScheduledJobs.reference(job));
        scheduled(time);
    }

    private void scheduled(Instant time) {
        if (isLater(Timestamps.format(time), status.getLastScheduleTime())) {
            status.setLastScheduleTime(Timestamps.format(time));
        }
    }

    private void dropMissing() {
        for (ObjectReference one : List.copyOf(status.getActive())) {
            if (state.gone().contains(one.getUid())) {
                note("MissingJob", "Active job went missing: " + one.getName());
                status.getActive().remove(one);
            }
        }
    }

    private Optional<CronSchedule> findSchedule() {
        String schedule = cronJob.getSpec().getSchedule();
        String zone = cronJob.getSpec().getTimeZone();
        Optional<String> unknown = zone == null ? Optional.empty() : TimeZones.findProblem(zone);
        if (unknown.isPresent()) {
            warn(
                    "UnknownTimeZone",
                    "invalid timeZone: %s: %s".formatted(GoText.quoted(zone), unknown.get()));
            return Optional.empty();
        }
        Optional<String> problem = CronSchedule.findProblem(schedule);
        if (problem.isPresent()) {
            warn(
                    "UnparseableSchedule",
                    "unparseable schedule: %s : %s"
                            .formatted(GoText.quoted(schedule), problem.get()));
            return Optional.empty();
        }
        if (schedule.contains("TZ")) {
            warn(
                    "UnsupportedSchedule",
                    "CRON_TZ or TZ used in schedule "
                            + GoText.quoted(schedule)
                            + " is not officially supported, see"
                            + " https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/"
                            + " for more details");
        }
        return Optional.of(
                CronSchedule.of(schedule, zone == null ? ZoneOffset.UTC : ZoneId.of(zone)));
    }

    private void planStart(CronSchedule schedule) {
        DueStart due = DueStart.of(schedule, since(), tooLate(), now);
        if (due.next().isEmpty()) {
            warn(
                    "InvalidSchedule",
                    "invalid schedule: %s : time difference between two schedules is less than 1 second"
                            .formatted(cronJob.getSpec().getSchedule()));
            return;
        }
        lookAgain = due.next().map(next -> Duration.between(now, next));
        if (due.time().isEmpty()) {
            return;
        }
        if (due.manyMissed()) {
            warn(
                    "TooManyMissedTimes",
                    "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or"
                            + " check clock skew");
        }
        if (!status.getActive().isEmpty()) {
            switch (cronJob.getSpec().getConcurrencyPolicy()) {
                case "Forbid" -> {
                    note(
                            "JobAlreadyActive",
                            "Not starting job because prior execution is running and concurrency"
                                    + " policy is Forbid");
                    return;
                }
                case "Replace" -> replaceActive();
                // Allow; validation admits no other.
                default -> {}
            }
        }
        start = Optional.of(ScheduledJobs.create(cronJob, due.time().get(), schedule.zone()));
    }

    /** Until when no start is missing any more. */
    private Instant since() {
        Instant last =
                Timestamps.parse(status.getLastScheduleTime())
                        .or(() -> Timestamps.parse(cronJob.getMetadata().getCreationTimestamp()))
                        .orElse(now);
        return last.isAfter(state.scheduledSince()) ? last : state.scheduledSince();
    }

    private Instant tooLate() {
        Long deadline = cronJob.getSpec().getStartingDeadlineSeconds();
        return deadline == null ? Instant.MIN : now.minus(Timestamps.seconds(deadline));
    }

    private void replaceActive() {
        for (Job job : state.jobs()) {
            if (forget(job)) {
                replaced.add(job);
            }
        }
    }
}
