package io.trireme.chaos.report;

import io.trireme.chaos.life.plan.Pair;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.StepType;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/**
 * The part of a result that only a life has. Its scenarios are the rounds.
 *
 * @param plan the rounds that were started
 * @param steps those that could run
 * @param leftOut what each other step needs
 * @param pairs those that overlapped in the rounds that passed
 * @param earlier the pairs of earlier reports
 */
public record LifeSummary(
        Plan plan,
        List<StepType> steps,
        SortedMap<String, String> leftOut,
        PairMatrix pairs,
        PairMatrix earlier) {
    /** A sentence such as "12 of 210 possible pairs met". */
    public String coverage() {
        var all = new PairMatrix();
        all.addAll(pairs);
        all.addAll(earlier);
        int possible = Pair.among(steps).size();
        return "%d of %d possible pairs met".formatted(pairs.met().size(), possible)
                + (earlier.met().isEmpty()
                        ? ""
                        : ", and "
                                + (possible - all.missing(steps).size())
                                + " with the earlier lives");
    }

    void write(ObjectNode json) {
        json.put("plan", plan.toString());
        leftOut.forEach(json.putObject("leftOut")::put);
        ArrayNode met = json.putArray("pairs");
        for (Pair pair : pairs.met()) {
            met.addObject()
                    .put("operation", pair.operation())
                    .put("disturbance", pair.disturbance())
                    .put("rounds", pairs.count(pair));
        }
    }

    /** Adds up the pairs of every {@code report.json} in a directory and in its subdirectories. */
    public static PairMatrix readPairs(Path directory) throws IOException {
        var matrix = new PairMatrix();
        try (var files =
                Files.find(
                        directory,
                        2,
                        (file, _) -> file.endsWith("report.json"),
                        FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : files.toList()) {
                try {
                    for (JsonNode pair :
                            JsonMapper.shared()
                                    .readTree(Files.readAllBytes(file))
                                    .at("/life/pairs")) {
                        matrix.add(
                                new Pair(
                                        pair.required("operation").asString(),
                                        pair.required("disturbance").asString()),
                                Math.max(1, pair.required("rounds").asInt()));
                    }
                } catch (JacksonException e) {
                    throw new IOException(file + " is not a report: " + e.getOriginalMessage(), e);
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return matrix;
    }
}
