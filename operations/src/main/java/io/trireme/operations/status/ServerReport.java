package io.trireme.operations.status;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.trireme.config.RunningBuild;
import io.trireme.config.SettingsReport;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A server's own state, as it sends it to its peers in JSON. Fields may be added, and never renamed
 * or removed.
 *
 * @param version the highest cluster version that it supports
 * @param details empty for a server that is starting or stopping
 */
record ServerReport(String name, int version, Raft raft, Optional<Details> details) {
    /**
     * @param role leader, follower, candidate, learner or unknown
     * @param index the last log entry that it has applied
     * @param lag committed entries that it knows of and has not applied
     * @param matches on the leader: the last log entry that each member has stored
     * @param activities such as {@code membership-change}
     */
    record Raft(
            String role,
            long term,
            long index,
            long lag,
            Map<String, Long> matches,
            List<String> activities) {
        boolean leads() {
            return role.equals("leader");
        }
    }

    /**
     * @param notReady the failing checks of {@code /readyz}; empty if it is ready
     * @param lastRepair the start of its last self-repair
     * @param capacity empty while it starts
     */
    record Details(
            String release,
            Optional<String> apiUrl,
            Duration uptime,
            String notReady,
            Setup setup,
            Certificates certificates,
            Backups backups,
            WriteRates writes,
            HealthFindings health,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> lastRepair,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Capacity.Report> capacity) {}

    /**
     * @param scheduler whether it runs the built-in scheduler
     * @param settings empty while it starts
     * @param build empty while its package is being replaced
     * @param oneAddress whether it has a virtual IP or a load balancer; empty from 0.4.0
     */
    record Setup(
            boolean scheduler,
            boolean fastFailover,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SettingsReport> settings,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RunningBuild> build,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> oneAddress) {}

    /**
     * @param renewable whether it has the CA keys to renew them
     * @param trust a digest of its API's CAs and its service account key
     */
    record Certificates(
            Optional<Instant> expire,
            boolean renewable,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> trust) {}

    /**
     * @param failing whether the last attempt failed
     * @param archive read only by the archive
     * @param copies empty from 0.4.0
     */
    record Backups(
            boolean scheduled,
            boolean failing,
            Optional<Instant> last,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ObjectNode> archive,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Copies> copies) {

        boolean haveSucceeded() {
            return scheduled && last.isPresent() && !failing;
        }
    }

    /**
     * The copies that a server keeps away from its store's disk.
     *
     * @param apart whether {@code backup-dir} is on another disk or machine
     * @param archiveApart whether {@code archive-url} is
     * @param uploading whether this server uploads to {@code archive-url}, with success
     */
    record Copies(boolean apart, boolean archiveApart, boolean uploading) {
        boolean surviveTheDisk() {
            return apart || (archiveApart && uploading);
        }
    }
}
