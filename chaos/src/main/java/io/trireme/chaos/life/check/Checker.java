package io.trireme.chaos.life.check;

import io.trireme.chaos.life.check.Observation.CredentialUse;
import io.trireme.chaos.life.check.Observation.Impairment;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.check.Observation.Status;
import io.trireme.chaos.life.check.Observation.Unrecovered;
import io.trireme.chaos.life.check.Observation.Usage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The judge of one life. Any thread may add observations. */
public final class Checker {
    private static final Invariant IDLE =
            new Invariant(
                    "idle", "Disk, memory and uploads return to their idle levels", Checker::leaks);
    private static final List<Invariant> STANDARD =
            List.of(
                    new Invariant(
                            "writes",
                            "Every acknowledged write is there, unless its loss was reported",
                            Durability::lostWrites),
                    new Invariant(
                            "agreement",
                            "Ready servers have the same state, and no leader or fenced pod ran twice",
                            SplitBrainChecks::violations),
                    new Invariant(
                            "restores",
                            "The bucket and the recovery keys restore what the status claims",
                            Durability::wrongRestores),
                    new Invariant(
                            "operations",
                            "Every operation is finished or undone on every member",
                            Checker::unfinished),
                    new Invariant(
                            "credentials",
                            "Revoked credentials fail, and all others work",
                            Checker::wrongCredentials),
                    IDLE);

    private final Observations observations = new Observations();
    private final List<Invariant> invariants = new ArrayList<>(STANDARD);

    public Checker() {
        invariants.add(
                new Invariant(
                        "status", "The status reported whatever did not hold", Checker::silences));
    }

    /** Adds a feature's own invariant, which several of its steps may share. */
    public synchronized void register(Invariant invariant) {
        if (!invariants.contains(invariant)) {
            invariants.add(invariant);
        }
    }

    /** The invariants for a report, which has the idle levels only once they were measured. */
    public synchronized List<Invariant> invariants() {
        boolean measured = observations.findLast(Usage.class).isPresent();
        return invariants.stream().filter(one -> measured || !one.equals(IDLE)).toList();
    }

    public synchronized void observe(Observation observation) {
        observations.add(observation);
    }

    public synchronized List<Status> statusSince(Duration time) {
        return observations
                .all(Status.class)
                .filter(status -> status.at().compareTo(time) > 0)
                .toList();
    }

    /** Judges the life so far. Call it after each round, since only the latest states count. */
    public synchronized List<Violation> check() {
        return invariants.stream()
                .flatMap(invariant ->
                        invariant
                                .violations()
                                .apply(observations)
                                .distinct()
                                .map(message -> new Violation(invariant.name(), message)))
                .toList();
    }

    private static Stream<String> unfinished(Observations seen) {
        return Stream.concat(
                seen.all(Unrecovered.class).map(Unrecovered::problem),
                seen.all(OperationResult.class)
                        .filter(result ->
                                !result.ended()
                                        || Set.copyOf(result.byMember().values()).size() > 1)
                        .map(result ->
                                "%s %s: %s"
                                        .formatted(
                                                result.operation(),
                                                result.ended()
                                                        ? "differs between the members"
                                                        : "has not ended",
                                                new TreeMap<>(result.byMember()))));
    }

    private static Stream<String> wrongCredentials(Observations seen) {
        return seen.all(CredentialUse.class)
                .filter(use -> use.accepted() == use.revoked())
                .map(use ->
                        use.server()
                                + (use.revoked() ? " accepts the revoked " : " rejects the valid ")
                                + use.credential());
    }

    private static Stream<String> leaks(Observations seen) {
        return seen.all(Usage.class)
                .filter(usage -> !usage.isIdle())
                .map(usage ->
                        "%d %s, up from %d; at most %d more were expected"
                                .formatted(
                                        usage.now(),
                                        usage.resource(),
                                        usage.idle(),
                                        usage.allowance()));
    }

    private static Stream<String> silences(Observations seen) {
        boolean silent =
                seen.findLast(Status.class)
                        .filter(status -> status.problems().isEmpty())
                        .isPresent();
        return Stream.concat(
                STANDARD.stream()
                        .filter(invariant ->
                                silent && invariant.violations().apply(seen).findAny().isPresent())
                        .map(invariant ->
                                "the status had no problem while '"
                                        + invariant.name()
                                        + "' did not hold"),
                seen.all(Impairment.class)
                        .flatMap(impairment -> findSilence(seen, impairment).stream()));
    }

    private static Optional<String> findSilence(Observations seen, Impairment impairment) {
        return seen.all(Status.class)
                .filter(status ->
                        status.at().compareTo(impairment.from()) >= 0
                                && status.at().compareTo(impairment.until()) < 0)
                .filter(status -> !status.mentions(impairment.keyword()))
                .findFirst()
                .map(status ->
                        "the status at %d s did not mention %s: %s"
                                .formatted(
                                        status.at().toSeconds(),
                                        impairment.keyword(),
                                        status.problems()));
    }
}
