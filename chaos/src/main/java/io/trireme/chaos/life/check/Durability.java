package io.trireme.chaos.life.check;

import io.trireme.chaos.life.check.Observation.LossReport;
import io.trireme.chaos.life.check.Observation.MissedWrite;
import io.trireme.chaos.life.check.Observation.PossibleLoss;
import io.trireme.chaos.life.check.Observation.RestoreFailed;
import io.trireme.chaos.life.check.Observation.Restored;
import io.trireme.chaos.life.check.Observation.ServerStates;
import io.trireme.chaos.life.check.Observation.Unwitnessed;
import io.trireme.chaos.life.check.Observation.Write;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The checks that the cluster and its archive keep what was written. */
final class Durability {
    private Durability() {}

    static Stream<String> lostWrites(Observations seen) {
        return Stream.concat(
                missingAtTheEnd(seen),
                seen.all(MissedWrite.class)
                        .filter(read -> possibleLosses(seen, read.write()).isEmpty())
                        .map(read ->
                                "a read from "
                                        + read.server()
                                        + " missed the acknowledged "
                                        + read.write().key())
                        .limit(1));
    }

    private static Stream<String> missingAtTheEnd(Observations seen) {
        return seen.findLast(ServerStates.class).stream()
                .flatMap(states ->
                        new TreeMap<>(states.byServer())
                                .keySet().stream()
                                        .flatMap(server -> lostWrites(seen, states, server)));
    }

    private static Stream<String> lostWrites(
            Observations seen, ServerStates states, String server) {
        Map<String, String> state = states.byServer().get(server);
        var keysByProblem = new TreeMap<String, List<String>>();
        for (Write write : seen.all(Write.class).toList()) {
            if (write.acknowledged().compareTo(states.at()) <= 0) {
                findProblem(seen, write, state)
                        .ifPresent(problem ->
                                keysByProblem
                                        .computeIfAbsent(problem, _ -> new ArrayList<>())
                                        .add(write.key()));
            }
        }
        return keysByProblem.entrySet().stream()
                .map(entry ->
                        server
                                + " "
                                + entry.getKey()
                                + ": "
                                + Difference.abbreviate(entry.getValue()));
    }

    private static Optional<String> findProblem(
            Observations seen, Write write, Map<String, String> state) {
        if (state.containsKey(write.key())) {
            return write.value().equals(state.get(write.key()))
                    ? Optional.empty()
                    : Optional.of("has other values than were written");
        }
        List<PossibleLoss> causes = possibleLosses(seen, write);
        if (causes.isEmpty()) {
            return Optional.of("lacks acknowledged writes");
        }
        if (seen.all(Unwitnessed.class).anyMatch(new Unwitnessed(write.key())::equals)) {
            return Optional.empty();
        }
        // A report from before the write is about an earlier loss.
        return seen.all(LossReport.class)
                        .anyMatch(report -> report.at().compareTo(write.sent()) >= 0)
                ? Optional.empty()
                : Optional.of(
                        "lost writes to " + causes.getFirst().step() + ", and nothing reported it");
    }

    private static List<PossibleLoss> possibleLosses(Observations seen, Write write) {
        return seen.all(PossibleLoss.class)
                .filter(loss ->
                        write.acknowledged().compareTo(loss.from()) >= 0
                                && write.sent().compareTo(loss.until()) <= 0)
                .toList();
    }

    static Stream<String> wrongRestores(Observations seen) {
        return Stream.concat(
                seen.all(RestoreFailed.class)
                        .map(failed -> failed.moment() + " does not restore: " + failed.error()),
                seen.all(Restored.class).flatMap(Durability::problems));
    }

    private static Stream<String> problems(Restored restored) {
        return Stream.concat(
                        Difference.find(restored.expected(), restored.actual()).stream(),
                        restored.rejected().stream().map(credential -> "rejects the " + credential))
                .map(problem -> "the restore of " + restored.moment() + " " + problem);
    }
}
