package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** What a witness saw of the course and the end of a scenario, with the recording's names. */
final class ObservedFacts {
    /**
     * Made by controllers in every namespace, and left out of recordings that are not about them.
     */
    private static final Set<String> IN_EVERY_NAMESPACE =
            Set.of("ConfigMap/kube-root-ca.crt", "ServiceAccount/default");

    private final RecordedScenario scenario;
    private final Facts recorded;
    private final Witness witness;
    private final Names names;
    private final Facts facts = Facts.none();

    /** The uids of cluster-scoped objects that were there before. */
    private final Set<String> older;

    private ObservedFacts(
            RecordedScenario scenario,
            Facts recorded,
            Witness witness,
            Names names,
            Set<String> older) {
        this.scenario = scenario;
        this.recorded = recorded;
        this.witness = witness;
        this.names = names;
        this.older = older;
    }

    /**
     * @param older the uids of objects that were there before
     */
    static Facts of(
            RecordedScenario scenario,
            Facts recorded,
            Witness witness,
            Names names,
            Set<String> older,
            Collection<Refusal> refusals) {
        names.learn();
        var observed = new ObservedFacts(scenario, recorded, witness, names, older);
        observed.addObjects();
        scenario.all(Recorded.Change.class)
                .map(Recorded.Change::kind)
                .distinct()
                .forEach(observed::addConditions);
        observed.addEvents();
        refusals.forEach(one -> observed.facts.add(one.object() + "/answer", one.line()));
        return observed.facts;
    }

    /** The kinds that a recording tells of, by objects or by generated names. */
    static Set<String> kinds(RecordedScenario scenario) {
        var kinds = new TreeSet<String>();
        if (!Names.mentionedSets(scenario).isEmpty()) {
            kinds.add("ReplicaSet");
        }
        scenario.all(Recorded.Change.class).forEach(change -> kinds.add(change.kind()));
        scenario.all(Recorded.Request.class).forEach(request -> kinds.add(request.kind()));
        scenario.finals().forEach(object -> kinds.add(object.path("kind").asString()));
        return kinds;
    }

    /** Of kinds that the recording shows at the end all objects count, of others those it names. */
    private void addObjects() {
        var shown = new HashSet<String>();
        scenario.finals().forEach(object -> shown.add(object.path("kind").asString()));
        recorded.objects().forEach((name, _) -> facts.gone(name));
        for (String kind : kinds(scenario)) {
            for (var sight : witness.present(kind)) {
                String name = kind + "/" + names.mask(sight.name());
                boolean isNew =
                        shown.contains(kind)
                                && !older.contains(sight.uid())
                                && !IN_EVERY_NAMESPACE.contains(name);
                if (names.isHere(sight) && (recorded.objects().containsKey(name) || isNew)) {
                    facts.add(name, masked(sight.object()));
                }
            }
        }
    }

    private JsonNode masked(JsonNode object) {
        return Json.parse(names.mask(object.toString()).getBytes(UTF_8));
    }

    /** What changed of them; an old object's state before the scenario is no change. */
    private void addConditions(String kind) {
        var seen = new HashSet<String>();
        var last = new HashMap<String, String>();
        for (var sight : witness.of(kind)) {
            boolean before = seen.add(sight.uid()) && older.contains(sight.uid());
            for (var condition : sight.object().at("/status/conditions")) {
                String type = condition.path("type").asString();
                String state = withoutHeartbeat(condition);
                String known = last.put(sight.uid() + type, state);
                boolean changed = !before && !state.equals(known);
                if (changed && names.isHere(sight) && Conditions.areCompared(kind, type)) {
                    facts.add(
                            kind + "/" + names.mask(sight.name()) + ":" + type,
                            names.mask(line(condition)));
                }
            }
        }
    }

    private static String withoutHeartbeat(JsonNode condition) {
        return ((ObjectNode) condition.deepCopy()).without("lastHeartbeatTime").toString();
    }

    private static String line(JsonNode condition) {
        return Conditions.line(
                condition.path("status").asString(""),
                condition.path("reason").asString(""),
                condition.path("message").asString(""));
    }

    private void addEvents() {
        for (var sight : witness.of("Event")) {
            var event = sight.object();
            var about = event.path("involvedObject");
            String kind = about.path("kind").asString();
            String object = kind + "/" + names.mask(about.path("name").asString());
            String namespace = about.path("namespace").asString("");
            boolean isAbout =
                    namespace.isEmpty() ? isNamed(object) : namespace.equals(scenario.namespace());
            if (isAbout && !older.contains(sight.uid())) {
                facts.add(object + "/" + event.path("reason").asString(), eventLine(event));
            }
        }
    }

    /** An event about a cluster-scoped object counts if the recording has one about it. */
    private boolean isNamed(String object) {
        return recorded.lines().keySet().stream().anyMatch(key -> key.startsWith(object + "/"));
    }

    private String eventLine(JsonNode event) {
        String message = names.mask(event.path("message").asString(""));
        String action = event.path("action").asString("");
        String component = event.path("reportingComponent").asString("");
        return event.path("type").asString()
                + " "
                + message
                + " ["
                + component
                + (action.isEmpty() ? "" : ", action=" + action)
                + "]";
    }
}
