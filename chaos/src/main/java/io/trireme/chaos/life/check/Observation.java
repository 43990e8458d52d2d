package io.trireme.chaos.life.check;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A fact about a life. Times count from its start, on the observer's monotonic clock. A feature may
 * add its own observations, with an {@link Invariant} that reads them.
 */
public interface Observation {
    /** An acknowledged write. Each key is written once, and never deleted. */
    record Write(String key, String value, Duration sent, Duration acknowledged)
            implements Observation {}

    /** A linearizable read that did not find a write that had been acknowledged before it. */
    record MissedWrite(String server, Write write) implements Observation {}

    /**
     * A step that abandons a history: a restore, a recovery, or the revert of a majority. It may
     * lose the writes that were in flight or made between the two times, and no others.
     *
     * @param from the moment that the cluster went back to
     * @param until when the abandoned history stopped taking writes
     */
    record PossibleLoss(String step, Duration from, Duration until) implements Observation {}

    /** A server whose disk went back to a snapshot. */
    record Reverted(String server, Duration at) implements Observation {}

    /** A write that no server, node or off-site archive knew after a revert. */
    record Unwitnessed(String key) implements Observation {}

    /** Trireme's own statement that it abandoned a history, from a command or from the status. */
    record LossReport(Duration at, String text) implements Observation {}

    /**
     * The keys and values of each ready server, while no write is in flight.
     *
     * @param at when the first read began
     */
    record ServerStates(Duration at, Map<String, Map<String, String>> byServer)
            implements Observation {}

    /** A server that held a role in a Raft term, or with a fencing token. */
    record Leader(Duration at, String role, long term, String server) implements Observation {}

    /** The copies of a fenced pod, in the order in which their writes arrived at one place. */
    record FencedWrites(String pod, List<String> copies) implements Observation {}

    /**
     * A restore, from the bucket and the recovery keys alone, of a moment that the status claimed.
     *
     * @param expected the cluster's keys and values at that moment, with Secrets in plaintext
     * @param rejected the credentials of that moment that the restored cluster does not accept
     */
    record Restored(
            String moment,
            Map<String, String> expected,
            Map<String, String> actual,
            List<String> rejected)
            implements Observation {}

    /** A moment that the status claimed, and that did not restore. */
    record RestoreFailed(String moment, String error) implements Observation {}

    /**
     * The state of an operation after the faults have healed.
     *
     * @param ended whether it is finished or undone
     * @param byMember what each member has of the thing that the operation changes
     */
    record OperationResult(String operation, boolean ended, Map<String, String> byMember)
            implements Observation {}

    /** A server or step that did not recover, although the faults have healed. */
    record Unrecovered(String problem) implements Observation {}

    /** A server's response to a credential. */
    record CredentialUse(String credential, String server, boolean revoked, boolean accepted)
            implements Observation {}

    /**
     * The use of a resource after the cluster has had time to become idle.
     *
     * @param resource with its unit, such as "bytes in the data directory of server-1"
     * @param idle the level before the first step
     * @param allowance the growth that the life's data and the retention settings explain
     */
    record Usage(String resource, long idle, long allowance, long now) implements Observation {
        public boolean isIdle() {
            return now <= idle + allowance;
        }
    }

    /** The errors and warnings of one status report. */
    record Status(Duration at, List<String> problems) implements Observation {
        public boolean mentions(String keyword) {
            return problems.stream().anyMatch(problem -> problem.contains(keyword));
        }
    }

    /**
     * A time in which every status report must have a problem that contains a keyword.
     *
     * @param from when the fault had lasted for as long as the status may take to notice it
     */
    record Impairment(String keyword, Duration from, Duration until) implements Observation {}
}
