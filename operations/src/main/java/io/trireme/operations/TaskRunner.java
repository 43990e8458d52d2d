package io.trireme.operations;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.wait.Wait;
import io.trireme.operations.TaskSource.Claim;
import io.trireme.operations.TaskSource.Report;
import io.trireme.operations.TaskSource.Result;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Claims the tasks of one place, runs their actions and reports the results. */
public record TaskRunner(
        TaskSource source, Task.Place place, String machine, Map<String, Action> actions) {
    private static final Logger log = LoggerFactory.getLogger(TaskRunner.class);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration REPORT_RETRY = Duration.ofMillis(500);

    /** Work that must not wait until the cluster has taken a result. */
    public interface Supervision {
        void run() throws InterruptedException;
    }

    /** Runs the current task if it is for this place; returns whether it was. */
    public boolean runNext() throws IOException, InterruptedException {
        Optional<Claim> claim = source.claim(place, machine);
        if (claim.isPresent()) {
            run(claim.get(), () -> {});
        }
        return claim.isPresent();
    }

    /**
     * @param supervision runs after each failure to report, which the task itself may have caused
     */
    public void run(Claim claim, Supervision supervision) throws IOException, InterruptedException {
        Report report = attempt(claim);
        deliver(report, Duration.ofSeconds(claim.task().timeoutSeconds()), supervision);
        if (report.result() == Result.RUNNING) {
            Thread.sleep(RETRY);
        }
    }

    private Report attempt(Claim claim) throws InterruptedException {
        String name = claim.task().action();
        log.atInfo()
                .addKeyValue("action", name)
                .addKeyValue("machine", claim.task().machine())
                .log("task started");
        try {
            Action action = actions.get(name);
            if (action == null) {
                throw new TaskFailedException("the build on " + machine + " has no action " + name);
            }
            action.run(new Attempt(claim, source));
            return new Report(claim.operation(), claim.serial(), Result.DONE, "");
        } catch (TaskFailedException e) {
            log.atWarn()
                    .addKeyValue("action", name)
                    .addKeyValue("reason", e.getMessage())
                    .log("task failed");
            return new Report(claim.operation(), claim.serial(), Result.FAILED, e.getMessage());
        } catch (IOException | RuntimeException e) {
            log.atWarn()
                    .addKeyValue("action", name)
                    .setCause(e)
                    .log("task was interrupted; retrying");
            String reason = BackgroundLoop.reason(e);
            return new Report(claim.operation(), claim.serial(), Result.RUNNING, reason);
        }
    }

    /** A result that is lost would have the action run again. */
    private void deliver(Report report, Duration limit, Supervision supervision)
            throws IOException, InterruptedException {
        Wait wait = Wait.upTo(limit).every(REPORT_RETRY);
        while (true) {
            try {
                var _ = source.report(report);
                return;
            } catch (IOException | RuntimeException e) {
                // Credentials that are being replaced fail in either way.
                supervision.run();
                if (!wait.pause()) {
                    throw e;
                }
            }
        }
    }
}
