package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import java.util.LinkedHashMap;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a recording tells of the course and the end of a scenario. */
final class RecordedFacts {
    private static final Pattern EVENT =
            Pattern.compile("(\\w+) (\\w+) (\\w+/\\S+): (.*) \\[(.*?), count \\d+(.*)]");
    private static final Pattern CONDITION =
            Pattern.compile(
                    "conditions\\[(\\w+)] = (\\w+)(?: reason=(\\w+))?(?: message=(\"(?:[^\"\\\\]|\\\\.)*\"))?");

    /** What a cluster made up, and what differs from one run to the next. */
    private static final Pattern TIME = Pattern.compile("<T[+-]\\d+s>");

    private static final Pattern ANY =
            Pattern.compile(
                    "<(?:uid|rv|clusterIP|base64|PEM|random|omitted|\\.\\.\\.)>"
                            + "|\\b10\\.244\\.\\d+\\.\\d+|\\b192\\.0\\.2\\.\\d+|\\b10\\.0\\.0\\.\\d+"
                            + "|(?<= (?:to|node) |\"nodeName\":\")n\\d\\b|(?<=0/)\\d+(?= nodes)");

    /** How many steps a rollout or a change of many endpoints took, which chance decides. */
    private static final Pattern GENERATION =
            Pattern.compile("(\"(?:g|observedG)eneration\":)\\d+");

    /** The recorded cluster's distribution gives each pod a CA more. */
    private static final String SERVICE_CA =
            ",{\"configMap\":{\"items\":[{\"key\":\"service-ca.crt\",\"path\":\"service-ca.crt\"}]}}";

    /** Kubernetes leaves an empty one out; the program that recorded did not. */
    private static final String NO_DATA = ",\"data\":{}";

    private static final String COMBINED = "(combined from similar events): ";

    private final RecordedScenario scenario;
    private final Set<String> chosenPods;
    private final Facts facts = Facts.none();

    private RecordedFacts(RecordedScenario scenario) {
        this.scenario = scenario;
        this.chosenPods = Names.chosenPods(scenario);
    }

    static Facts of(RecordedScenario scenario) {
        var recorded = new RecordedFacts(scenario);
        recorded.addObjects();
        recorded.addConditions();
        recorded.addEvents();
        recorded.addAnswers();
        return recorded.facts;
    }

    private void addObjects() {
        for (var object : scenario.finals()) {
            String name =
                    object.path("kind").asString() + "/" + object.at("/metadata/name").asString();
            String text = plain(object.toString()).replace(SERVICE_CA, "").replace(NO_DATA, "");
            boolean counts =
                    object.at("/metadata/labels").has("pod-template-hash")
                            || object.path("kind").asString().equals("EndpointSlice");
            if (counts) {
                text = GENERATION.matcher(text).replaceAll("$1\"<any>\"");
            }
            facts.add(plain(name), Json.parse(text.getBytes(UTF_8)));
        }
        var last = new LinkedHashMap<String, Recorded.Change>();
        scenario.all(Recorded.Change.class).forEach(one -> last.put(one.object(), one));
        last.values().stream()
                .filter(change -> change.type().equals("DELETED"))
                .map(change -> plain(change.object()))
                .filter(name -> !name.endsWith(Names.SOME_POD))
                .forEach(facts::gone);
    }

    private void addConditions() {
        scenario.all(Recorded.Change.class)
                .forEach(change -> change.fields().forEach(field -> addConditions(change, field)));
    }

    private void addConditions(Recorded.Change change, String field) {
        var condition = CONDITION.matcher(field);
        while (condition.find()) {
            if (Conditions.areCompared(change.kind(), condition.group(1))) {
                String message = condition.group(4);
                facts.add(
                        plain(change.object()) + ":" + condition.group(1),
                        Conditions.line(
                                condition.group(2),
                                condition.group(3) == null ? "" : condition.group(3),
                                message == null ? "" : plain(text(message))));
            }
        }
    }

    private static String text(String json) {
        return Json.parse(json.getBytes(UTF_8)).asString();
    }

    private void addEvents() {
        for (String line : scenario.events()) {
            var event = EVENT.matcher(line);
            if (!event.matches()) {
                throw new IllegalArgumentException("no event: " + line);
            }
            String message = event.group(4);
            facts.add(
                    plain(event.group(3)) + "/" + event.group(2),
                    event.group(1)
                            + " "
                            + (message.startsWith(COMBINED) ? COMBINED + "<any>" : plain(message))
                            + " ["
                            + event.group(5)
                            + "]");
        }
    }

    private void addAnswers() {
        String object = "";
        for (var one : scenario.history()) {
            if (one instanceof Recorded.Request request) {
                object = plain(request.object());
            } else if (one instanceof Recorded.Answer answer && answer.status() >= 400) {
                facts.add(object + "/answer", Refusal.line(answer.status(), plain(answer.text())));
            }
        }
    }

    private String plain(String text) {
        String masked = ANY.matcher(TIME.matcher(text).replaceAll("<time>")).replaceAll("<any>");
        return Names.POD
                .matcher(masked)
                .replaceAll(one ->
                        Matcher.quoteReplacement(
                                chosenPods.contains(one.group()) ? one.group() : Names.SOME_POD));
    }
}
