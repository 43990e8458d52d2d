package io.trireme.chaos.life;

import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.plan.PlannedStep;
import io.trireme.chaos.life.plan.Round;

import java.time.Duration;
import java.util.List;

/** A step's view of its round. It is the same object in all phases, and any thread may use it. */
public interface StepContext {
    PlannedStep planned();

    Round round();

    /** The names of the servers that the step hits. */
    List<String> targets();

    /** The time since the start of the life, as observations need it. */
    Duration now();

    /** Marks that the step has taken effect. Only the time until {@link #end} counts for pairs. */
    void begin();

    /** Marks the end of the effect. The return from {@link Step#run} does so too. */
    void end();

    /** Takes back a {@link #begin} at or after that time, because the attempt had no effect. */
    void cancelBegin(Duration attempted);

    /** Gives the round's operations time to begin, and then waits for the step's planned length. */
    void hold() throws InterruptedException;

    /**
     * Like {@link #hold}, and then waits until the status has a problem with the keyword. The life
     * fails if servers with a quorum keep reporting without one. The default only holds.
     *
     * @param inEffect false once another step has ended the fault, or made it harmless
     */
    default void holdUntilReported(String keyword, Condition inEffect) throws InterruptedException {
        hold();
    }

    /** A question whose answer may need a request. */
    interface Condition {
        boolean holds() throws InterruptedException;
    }

    /** Waits until the round's operations have returned from their run, or for the given time. */
    void awaitOperations(Duration limit) throws InterruptedException;

    void observe(Observation observation);

    /** Adds a line to the output and to the report's timeline. */
    void log(String line);

    /** Declares that the certificates and tokens that were issued before a time must now fail. */
    void revokeCredentials(Duration issuedBefore);

    /** Declares that a user's certificate must fail from now on. It and its key are in PEM. */
    void revokeCertificate(String user, String certificate, String key);
}
