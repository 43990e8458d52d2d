package io.trireme.protection.volume;

import io.trireme.config.report.Problem;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What an operator asks for. Absent texts are empty.
 *
 * @param claim empty for all claims, in all namespaces
 * @param target the node that gets the data
 * @param copy the beginning of the id of the copy to restore
 * @param time restore the last copy up to then; without either, the newest
 * @param newClaim restore into a claim of this name, which is created
 */
public record VolumeRequest(
        Verb verb,
        String namespace,
        String claim,
        String target,
        String copy,
        Optional<Instant> time,
        String newClaim) {

    /** GET returns {@link Claims}. */
    public static final String CLAIMS = "/trireme/v1/volumes";

    /** POST returns the {@link Plan} of a request, and changes nothing. */
    public static final String PLAN = CLAIMS + "/plan";

    /** GET returns {@link Tasks}. POST carries out a request, and returns its {@link Plan}. */
    public static final String TASKS = CLAIMS + "/tasks";

    /** The commands. */
    public enum Verb {
        BACKUP,
        RESTORE,
        /** A restore after the operator has declared the data lost. */
        REPLACE,
        MOVE,
        CANCEL
    }

    /**
     * All claims with a local volume.
     *
     * @param offSite whether {@code archive-url} is set
     * @param warning why their copies are not listed; empty if they are
     */
    public record Claims(
            List<ClaimStatus> items, List<Problem> problems, boolean offSite, String warning) {}

    /** The active tasks, and the recent ones. */
    public record Tasks(List<VolumeTask> items) {}

    /**
     * The tasks that a request amounts to.
     *
     * @param effects sentences on what they do, and what is lost
     * @param omissions sentences on the claims that get no task
     */
    public record Plan(List<VolumeTask> tasks, List<String> effects, List<String> omissions) {}

    public static VolumeRequest of(Verb verb, String namespace, String claim) {
        return new VolumeRequest(verb, namespace, claim, "", "", Optional.empty(), "");
    }

    /** Declares the data of all claims lost, as after the loss of all machines. */
    public static VolumeRequest replaceAll(Optional<Instant> time) {
        return new VolumeRequest(Verb.REPLACE, "", "", "", "", time, "");
    }
}
