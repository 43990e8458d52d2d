package io.trireme.protection.history;

import static io.trireme.api.text.TerminalText.printable;

import io.trireme.client.ApiClientException;
import io.trireme.protection.history.RevertPlan.Action;
import io.trireme.protection.history.RevertPlan.Step;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One run of {@code trireme revert}. It writes through the API as the caller, and keeps no state.
 */
public final class Revert {
    static final String MANAGER = "trireme-revert";

    /** A write is repeated if only the object's status has changed meanwhile. */
    private static final int ATTEMPTS_MAX = 5;

    private static final Duration UNDELETE_LIMIT = Duration.ofMinutes(2);

    private final HistoryClient api;
    private final RevertPlan plan;
    private final PrintWriter out;
    private final boolean deletesData;

    /**
     * @param deletesData whether steps may delete claims, namespaces and the like
     */
    public Revert(HistoryClient api, RevertPlan plan, PrintWriter out, boolean deletesData) {
        this.api = api;
        this.plan = plan;
        this.out = out;
        this.deletesData = deletesData;
    }

    /** Prints the plan, and returns whether a run would write anything. */
    public boolean preview() {
        plan.notes().forEach(out::println);
        for (Step step : plan.steps()) {
            String verb =
                    switch (step.action()) {
                        case PATCH -> "Change";
                        case UNDELETE -> "Undelete";
                        case DELETE -> "Delete";
                        case DELETE_WITH_DATA -> "Delete, with its contents,";
                        case LEAVE -> "Leave";
                    };
            Optional<String> obstacle = findObstacle(step);
            out.println();
            out.println(
                    printable(
                            obstacle.map(cause -> "Leave " + step.target() + ": " + cause)
                                    .orElse(verb + " " + step.target())));
            if (obstacle.isEmpty()) {
                step.detail().lines().forEach(line -> out.println("  " + printable(line)));
            }
        }
        out.flush();
        return plan.steps().stream().anyMatch(step -> findObstacle(step).isEmpty());
    }

    private Optional<String> findObstacle(Step step) {
        if (step.action() == Action.DELETE_WITH_DATA && !deletesData) {
            return Optional.of(
                    "undoing its creation deletes its contents, which needs --delete-data");
        }
        if (step.deletes()
                && step.resource().equals("namespaces")
                && plan.steps().stream()
                        .anyMatch(other ->
                                other.action() == Action.LEAVE
                                        && other.namespace().equals(step.name()))) {
            return Optional.of("it holds an object that is left");
        }
        return step.action() == Action.LEAVE ? Optional.of(step.detail()) : Optional.empty();
    }

    /**
     * Takes every step that it can.
     *
     * @throws IOException naming the objects that were left as they are
     */
    public void run(ZoneId zone) throws IOException, InterruptedException {
        var left = new ArrayList<String>();
        for (Step step : plan.steps()) {
            Optional<String> obstacle = findObstacle(step);
            if (obstacle.isPresent()) {
                left.add(step.target() + ": " + obstacle.get());
                continue;
            }
            try {
                take(step, zone);
            } catch (IOException | ApiClientException e) {
                left.add(step.target() + ": " + e.getMessage());
            }
        }
        if (!left.isEmpty()) {
            throw new IOException(
                    "not reverted:"
                            + left.stream()
                                    .map(line -> "\n  " + printable(line))
                                    .collect(Collectors.joining()));
        }
    }

    private void take(Step step, ZoneId zone) throws IOException, InterruptedException {
        if (step.action() == Action.UNDELETE) {
            var undelete =
                    new Undelete(
                            api,
                            api.plan(
                                    step.resource(),
                                    step.namespace(),
                                    step.name(),
                                    step.revision()),
                            out,
                            UNDELETE_LIMIT,
                            Undelete.RecreatedNamespace.REFUSE);
            if (undelete.preview(zone)) {
                undelete.run();
            } else {
                undelete.requireComplete();
            }
            if (step.patch().isEmpty()) {
                return;
            }
        }
        for (int attempt = 1; ; attempt++) {
            try {
                write(step);
                return;
            } catch (ApiClientException e) {
                if (!e.isConflict() || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private void write(Step step) throws IOException, InterruptedException {

        Optional<JsonNode> live = api.find(step.path());
        if (live.isEmpty() && step.deletes()) {
            return; // An earlier step has deleted its owner.
        }
        JsonNode object = live.orElseThrow(() -> new IOException("it no longer exists"));
        requireUnchanged(step, Long.parseLong(object.at("/metadata/resourceVersion").asString()));
        if (step.deletes()) {
            api.delete(step.path(), object);
        } else {
            api.patch(step.path(), object, step.patch().deepCopy(), MANAGER);
        }
    }

    /** The history tells who has written the object since the plan was made, and what. */
    private void requireUnchanged(Step step, long version)
            throws IOException, InterruptedException {
        if (step.planned() == 0 || step.planned() == version) {
            return;
        }
        var query =
                new HistoryQuery(
                        step.resource(),
                        step.namespace(),
                        step.name(),
                        Instant.EPOCH,
                        false,
                        false,
                        HistoryQuery.LIMIT_DEFAULT);
        for (ObjectHistory.Version later : api.versions(query, false).versions()) {
            if (later.revision() > step.planned() && !later.author().belongsToCluster()) {
                throw new IOException(
                        "it was changed after the plan was made, at revision " + later.revision());
            }
        }
    }
}
