package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.registry.Placeholders;
import io.trireme.apiserver.registry.ReplayOutcome;
import io.trireme.client.ApiResponse;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Does in a cluster what was done in the recorded one, with the same time between the requests, and
 * compares what comes of it. Where the recorded cluster was at rest before a request, ours may take
 * longer to come as far, so a busy machine changes nothing.
 */
final class ScenarioReplay {
    private static final Duration MILESTONE_MAX = Duration.ofSeconds(60);
    private static final Duration END_MAX = Duration.ofSeconds(60);
    private static final Duration MILESTONE_PATIENCE_AFTER_ALL = Duration.ofSeconds(1);
    private static final Duration MILESTONE_PAUSE = Duration.ofMillis(50);
    private static final Duration END_PAUSE = Duration.ofMillis(500);

    private static final Pattern OWNER =
            Pattern.compile("kind: (\\w+), name: ([\\w.-]+), uid: (<uid\\d*>)");

    private final RecordedScenario scenario;
    private final ScenarioCluster cluster;
    private final List<Refusal> refusals = new ArrayList<>();
    private Duration patience = MILESTONE_MAX;

    ScenarioReplay(RecordedScenario scenario, ScenarioCluster cluster) {
        this.scenario = scenario;
        this.cluster = cluster;
    }

    /**
     * @param good what to wait for at the end; after a while the outcome is what it is
     * @return by the names of {@link Facts}
     */
    SortedMap<String, ReplayOutcome> run(Predicate<SortedMap<String, ReplayOutcome>> good)
            throws IOException, InterruptedException {
        var kinds = new TreeSet<>(ObservedFacts.kinds(scenario));
        kinds.addAll(Set.of("Pod", "Event"));
        boolean makesNamespace =
                scenario.all(Recorded.Request.class)
                        .anyMatch(one ->
                                one.object().equals("Namespace/" + scenario.namespace())
                                        && one.verb().equals("create"));
        if (!makesNamespace) {
            cluster.createNamespace(scenario.namespace());
        }
        if (wasTriedBefore()) {
            try (var witness = Witness.open(cluster.admin(), kinds)) {
                replay(witness, new Names(scenario, witness));
                refusals.clear();
            }
        }
        try (var witness = Witness.open(cluster.admin(), kinds)) {
            var older = uids(kinds);
            var names = new Names(scenario, witness);
            replay(witness, names);
            var recorded = RecordedFacts.of(scenario);
            Supplier<SortedMap<String, ReplayOutcome>> outcomes =
                    () ->
                            recorded.compare(
                                    ObservedFacts.of(
                                            scenario, recorded, witness, names, older, refusals),
                                    placeholders(names));
            boolean _ = await(END_MAX, END_PAUSE, () -> good.test(outcomes.get()));
            return outcomes.get();
        }
    }

    /** Whether the recording found what an earlier one of the same had left. */
    private boolean wasTriedBefore() {
        return scenario.all(Recorded.Answer.class).anyMatch(answer -> answer.status() == 409);
    }

    /** Chosen pods have the recording's names in both. */
    private static Placeholders placeholders(Names names) {
        var placeholders = new Placeholders();
        names.chosen().forEach(pod -> placeholders.learn(pod, "<" + pod + ">"));
        return placeholders;
    }

    private Set<String> uids(Set<String> kinds) throws InterruptedException {
        var uids = new HashSet<String>();
        for (String kind : kinds) {
            uids.addAll(cluster.uids(KindPaths.collection(kind, "")));
        }
        return uids;
    }

    private void replay(Witness witness, Names names) throws IOException, InterruptedException {
        var actions = new UnshownActions(scenario, cluster, names);
        double now = 0;
        for (int i = 0; i < scenario.history().size(); i++) {
            var step = scenario.history().get(i);
            if (step instanceof Recorded.Request
                    || step instanceof Recorded.Note
                    || UnshownActions.isNewNode(step)) {
                sleep(step.at() - now);
                now = step.at();
                var milestone = Milestone.before(scenario.history(), i);
                if (milestone.isPresent()) {
                    await(milestone.get(), witness, names);
                }
            }
            sleep(actions.pauseBefore(step));
            switch (step) {
                case Recorded.Request request -> send(request, foundItsObject(i), names, actions);
                case Recorded.Note note -> actions.act(note);
                case Recorded.Change change when UnshownActions.isNewNode(change) ->
                        actions.register(change);
                case Recorded.Change _, Recorded.Answer _ -> {}
            }
        }
        sleep(scenario.end() - now);
    }

    /** Once it was in vain there is not much hope for the next. */
    private void await(Milestone milestone, Witness witness, Names names)
            throws InterruptedException {
        if (!await(patience, MILESTONE_PAUSE, () -> milestone.missing(witness, names).isEmpty())) {
            patience = MILESTONE_PATIENCE_AFTER_ALL;
            milestone
                    .missing(witness, names)
                    .ifPresent(one -> System.out.println(scenario.id() + " never saw " + one));
        }
    }

    /** Whether the recording shows that the request at this index changed an existing object. */
    private boolean foundItsObject(int index) {
        var history = scenario.history();
        return index + 1 < history.size()
                && history.get(index) instanceof Recorded.Request request
                && history.get(index + 1) instanceof Recorded.Change change
                && change.object().equals(request.object())
                && !change.type().equals("ADDED");
    }

    /**
     * @param found whether to wait for the object, which a controller may still have to create
     */
    private void send(Recorded.Request request, boolean found, Names names, UnshownActions actions)
            throws InterruptedException {
        String name = names.fill(request.name());
        String body = names.fill(withOwners(request, actions));
        long end = System.nanoTime() + patience.toNanos();
        var answer = call(request, name, body);
        while (found && answer.status() == 404 && System.nanoTime() - end < 0) {
            Thread.sleep(MILESTONE_PAUSE);
            answer = call(request, name, body);
        }
        if (!answer.success()) {
            String line = Refusal.line(answer.status(), new String(answer.body(), UTF_8));
            refusals.add(new Refusal(request.kind() + "/" + names.mask(name), names.mask(line)));
        }
    }

    private ApiResponse call(Recorded.Request request, String name, String body)
            throws InterruptedException {
        String collection = KindPaths.collection(request.kind(), scenario.namespace());
        String sub = request.subresource().isEmpty() ? "" : "/" + request.subresource();
        String object = collection + "/" + name + sub;
        return switch (request.verb()) {
            case "create" -> cluster.call("POST", collection, "application/yaml", body);
            case "post" -> cluster.call("POST", object, "application/json", body);
            case "delete" -> cluster.call("DELETE", object, "application/json", body);
            case "merge-patch" ->
                    cluster.call("PATCH", object, "application/merge-patch+json", body);
            case "strategic-patch" ->
                    cluster.call("PATCH", object, "application/strategic-merge-patch+json", body);
            case String verb -> throw new IllegalArgumentException("no verb: " + verb);
        };
    }

    /** The body with uids of owners: those of the objects so called, or of nobody. */
    private String withOwners(Recorded.Request request, UnshownActions actions)
            throws InterruptedException {
        var hidden = actions.uidOfOwner(request.name());
        var out = new StringBuilder();
        var owner = OWNER.matcher(request.body());
        while (owner.find()) {
            boolean known = !owner.group(3).equals("<uid>");
            String uid =
                    known
                            ? cluster.uid(
                                    KindPaths.collection(owner.group(1), scenario.namespace())
                                            + "/"
                                            + owner.group(2))
                            : hidden.orElseGet(() -> UUID.randomUUID().toString());
            owner.appendReplacement(
                    out, Matcher.quoteReplacement(owner.group().replace(owner.group(3), uid)));
        }
        return owner.appendTail(out).toString();
    }

    /** Until it holds or the time is up. */
    private static boolean await(Duration limit, Duration pause, Supplier<Boolean> condition)
            throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        boolean met = condition.get();
        while (!met && System.nanoTime() < end) {
            Thread.sleep(pause);
            met = condition.get();
        }
        return met;
    }

    private static void sleep(double seconds) throws InterruptedException {
        Thread.sleep(Duration.ofMillis(Math.max(0, Math.round(seconds * 1000))));
    }
}
