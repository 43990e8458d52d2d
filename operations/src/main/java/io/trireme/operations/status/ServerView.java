package io.trireme.operations.status;

import io.trireme.store.Members.Member;

import java.time.Duration;
import java.util.Optional;

/**
 * A member as this server knows it.
 *
 * @param failure why it is not reachable; otherwise empty
 * @param report its last report, which outlives its reachability
 * @param age the time since that report was requested
 */
record ServerView(
        Member member,
        Contact contact,
        String failure,
        Optional<ServerReport> report,
        Optional<Duration> age) {
    /** The result of the last poll. */
    enum Contact {
        NOT_POLLED,
        REACHABLE,
        /** Its machine is up, and no process listens. */
        REFUSED,
        /** A timeout or any other failure. */
        SILENT
    }

    String name() {
        return member.id();
    }

    boolean ready() {
        return isReachable() && notReady().isEmpty();
    }

    HealthFindings health() {
        return currentDetails().map(ServerReport.Details::health).orElse(HealthFindings.NONE);
    }

    /** The host of its peer address. */
    String host() {
        return member.address().replaceFirst(":\\d+$", "");
    }

    boolean votes() {
        return !member.learner();
    }

    boolean isReachable() {
        return contact == Contact.REACHABLE;
    }

    /** Not the opposite of {@link #isReachable}: before the first poll, both are false. */
    boolean isUnreachable() {
        return contact == Contact.REFUSED || contact == Contact.SILENT;
    }

    Optional<ServerReport.Raft> raft() {
        return report.map(ServerReport::raft);
    }

    /** The last known details, to be shown with their age. */
    Optional<ServerReport.Details> details() {
        return report.flatMap(ServerReport::details);
    }

    /** The details by which it may be judged. */
    Optional<ServerReport.Details> currentDetails() {
        return details().filter(_ -> isReachable());
    }

    /** Why it is not ready; empty if it is. */
    String notReady() {
        if (!isReachable()) {
            return failure;
        }
        return details()
                .map(ServerReport.Details::notReady)
                .orElse("the server is starting or stopping");
    }
}
