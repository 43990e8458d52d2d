package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/**
 * A sequence of {@link DefinitionStep}s on one server, in an API group of its own. Each step gives
 * the lines that both servers must agree on: its response, the objects in every version, and the
 * events of the open watches.
 */
final class DefinitionRun {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final Duration SETTLING_LIMIT =
            Duration.ofSeconds(Long.getLong("differential.patience", 60));

    private final Server server;
    private final String group;
    private final String definition;
    private final String webhook;
    private final List<Watcher> watchers = new ArrayList<>();
    private final Map<String, String> resourceVersions = new HashMap<>();

    /** The versions of the last definition that the server accepted. */
    private JsonNode versions = NODES.arrayNode();

    private boolean usesWebhook;
    private int revision;
    private NavigableSet<String> lines = new TreeSet<>();

    /**
     * @param webhook the {@code clientConfig} of a webhook that does {@link #convert}
     */
    DefinitionRun(Server server, String group, String webhook) {
        this.webhook = webhook;
        this.server = server;
        this.group = group;
        definition = DEFINITIONS + "/things." + group;
    }

    NavigableSet<String> run(DefinitionStep step) throws Exception {
        lines = new TreeSet<>();
        String object = collection(step.version()) + "/" + step.name();
        switch (step.action()) {
            case DEFINE -> define(step.body());
            case FORGET_STORED_VERSIONS -> forgetStoredVersions();
            case REINSTALL -> {
                JsonNode installed = versions;
                uninstall();
                define(installed);
            }
            case SWITCH_CONVERSION -> {
                usesWebhook = !usesWebhook;
                define(versions);
            }
            case WATCH -> watchers.add(new Watcher(step.version(), step.name()));
            case CREATE -> write("POST", collection(step.version()), whole(step));
            case APPLY ->
                    note(
                            send(
                                    new Request(
                                            "PATCH",
                                            object,
                                            "fieldManager=applier&force=true",
                                            "application/apply-patch+yaml",
                                            whole(step).toString())));
            case PATCH -> write("PATCH", object, step.body());
            case REWRITE -> {
                Response live = get(object, "");
                if (live.status() == 200) {
                    write("PUT", object, parse(live));
                }
            }
            case PATCH_STATUS -> write("PATCH", object + "/status", step.body());
            case PATCH_SCALE -> write("PATCH", object + "/scale", step.body());
            case DELETE ->
                    lines.add("status " + send(new Request("DELETE", object, false, "")).status());
        }
        observe();
        return new TreeSet<>(Findings.mask(lines, "", List.of()));
    }

    /** Deletes the definition, and waits until it is gone. */
    void uninstall() throws Exception {
        send(new Request("DELETE", definition, false, ""));
        await("the definition stays", () -> get(definition, "").status() == 404);
        versions = NODES.arrayNode();
        settle();
    }

    private void define(JsonNode wanted) throws Exception {
        var object = NODES.objectNode();
        object.putObject("metadata").put("name", "things." + group);
        var spec = object.putObject("spec").put("group", group).put("scope", "Cluster");
        spec.putObject("names").put("plural", "things").put("kind", "Thing");
        spec.set("conversion", conversion());
        for (JsonNode version : spec.putArray("versions").addAll((ArrayNode) wanted.deepCopy())) {
            // Kubernetes rejects selectable fields that differ between versions with equal schemas.
            version.withObject("/schema/openAPIV3Schema").set("description", version.get("name"));
            version.withObject("/schema/openAPIV3Schema/properties/probe")
                    .put("type", "string")
                    .putArray("enum")
                    .add(mark(revision + 1));
        }
        Response response =
                versions.isEmpty()
                        ? write("POST", DEFINITIONS, object)
                        : write("PATCH", definition, object);
        if (response.status() / 100 == 2) {
            versions = wanted;
            revision++;
            await(
                    "not established",
                    () -> get(definition, "").body().contains("InitialNamesAccepted"));
            settle();
        }
    }

    private ObjectNode conversion() {
        var conversion = NODES.objectNode().put("strategy", usesWebhook ? "Webhook" : "None");
        if (!usesWebhook) {
            return conversion.putNull("webhook");
        }
        conversion
                .putObject("webhook")
                .set("clientConfig", Json.parse(webhook.getBytes(UTF_8)))
                .putArray("conversionReviewVersions")
                .add("v1");
        return conversion;
    }

    /** The webhook's conversion: red in v2 is blue in the other versions, and the reverse. */
    static ObjectNode convert(ObjectNode object, String apiVersion) {
        String color = object.at("/spec/color").asString("");
        boolean crosses =
                apiVersion.endsWith("/v2") != object.get("apiVersion").asString().endsWith("/v2");
        if (crosses && List.of("red", "blue").contains(color)) {
            object.withObject("/spec").put("color", color.equals("red") ? "blue" : "red");
        }
        return object;
    }

    private static String mark(int revision) {
        return "revision-" + revision + "-of-the-schema";
    }

    /**
     * Waits until each version is served by the present schema, or not at all, and the watches have
     * ended. The rejection of a wrong value in the field {@code probe} names the schema's revision.
     */
    private void settle() throws Exception {
        for (String version : DefinitionSequenceGenerator.VERSIONS) {
            var probe = whole(version, "probe", NODES.objectNode().put("probe", "wrong"));
            var request = new Request("POST", collection(version), true, probe.toString());
            await(
                    version + " keeps its schema",
                    () ->
                            isServed(version)
                                    ? send(request).body().contains(mark(revision))
                                    : send(request).status() == 404);
        }
        for (Watcher watcher : watchers) {
            watcher.awaitEnd();
        }
    }

    private boolean isServed(String version) {
        return versions.valueStream()
                .anyMatch(one ->
                        one.get("name").asString().equals(version)
                                && one.get("served").asBoolean());
    }

    private void forgetStoredVersions() throws Exception {
        var patch = NODES.objectNode();
        var stored = patch.putObject("status").putArray("storedVersions");
        versions.valueStream()
                .filter(one -> one.get("storage").asBoolean())
                .forEach(one -> stored.add(one.get("name")));
        write("PATCH", definition + "/status", patch);
    }

    private void observe() throws Exception {
        for (String version : DefinitionSequenceGenerator.VERSIONS) {
            if (!isServed(version)) {
                continue;
            }
            Response list = get(collection(version), "");
            lines.add("list " + version + " status " + list.status());
            for (JsonNode item : parse(list).path("items")) {
                Findings.addFields("list " + version + " " + name(item), item, lines);
                addOwners(item);
                if (!resourceVersion(item)
                        .equals(resourceVersions.put(name(item), resourceVersion(item)))) {
                    lines.add("written " + name(item));
                }
            }
            Response selected =
                    get(
                            collection(version),
                            "fieldSelector=" + DefinitionSequenceGenerator.SELECTOR);
            lines.add(
                    "selected "
                            + version
                            + " status "
                            + selected.status()
                            + " "
                            + parse(selected)
                                    .path("items")
                                    .valueStream()
                                    .map(DefinitionRun::name)
                                    .toList());
        }
        for (Watcher watcher : watchers) {
            watcher.catchUp();
        }
    }

    /** Leaves out the managers of subresources, which differ between releases of Kubernetes. */
    private void addOwners(JsonNode object) {
        if (object.at("/metadata/managedFields").isEmpty()) {
            lines.add("untracked " + name(object));
        }
        for (JsonNode entry : object.at("/metadata/managedFields")) {
            if (!entry.has("subresource")) {
                String owner =
                        String.join(
                                " ",
                                "owner",
                                name(object),
                                entry.get("manager").asString(),
                                entry.get("apiVersion").asString(),
                                "");
                StepResult.addPaths(owner, entry.path("fieldsV1"), lines);
            }
        }
    }

    private Response write(String method, String path, JsonNode body) throws Exception {
        Response response = send(new Request(method, path, false, body.toString()));
        if (path.startsWith(DEFINITIONS) && response.status() / 100 == 2) {
            lines.add("stored versions " + parse(response).at("/status/storedVersions"));
        } else {
            note(response);
        }
        return response;
    }

    private void note(Response response) {
        lines.add("status " + response.status());
        if (response.status() / 100 == 2) {
            // Releases of Kubernetes print the value in a ratcheted error differently.
            response.warnings()
                    .forEach(warning -> lines.add("warning " + warning.split(": ", 2)[0]));
            Findings.addFields("response", parse(response), lines);
        }
        if (response.status() == 422) {
            for (JsonNode cause : parse(response).at("/details/causes")) {
                lines.add(
                        "cause "
                                + cause.path("reason").asString("")
                                + " "
                                + cause.path("field").asString(""));
            }
        }
    }

    private String collection(String version) {
        return "/apis/" + group + "/" + version + "/things";
    }

    private ObjectNode whole(DefinitionStep step) {
        return whole(step.version(), step.name(), step.body());
    }

    private ObjectNode whole(String version, String name, JsonNode body) {
        var object = (ObjectNode) body.deepCopy();
        object.put("apiVersion", group + "/" + version).put("kind", "Thing");
        object.withObjectProperty("metadata").put("name", name);
        return object;
    }

    private Response get(String path, String query) {
        return send(new Request("GET", path, query, "application/json", ""));
    }

    /** kube-apiserver answers 429 while the cache of a changed definition fills. */
    private Response send(Request request) {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .atMost(SETTLING_LIMIT)
                .until(() -> server.send(request), response -> response.status() != 429);
    }

    /** A condition that does not come about is a finding like any other. */
    private void await(String finding, Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(100))
                    .atMost(SETTLING_LIMIT)
                    .until(condition);
        } catch (ConditionTimeoutException _) {
            lines.add(finding);
        }
    }

    private static JsonNode parse(Response response) {
        return response.body().startsWith("{")
                ? Json.parse(response.body().getBytes(UTF_8))
                : NODES.objectNode();
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asString("");
    }

    private static String resourceVersion(JsonNode object) {
        return object.at("/metadata/resourceVersion").asString("");
    }

    /** A client that keeps a watch open, and starts afresh when the server ends it. */
    private final class Watcher {
        private final String version;
        private final String query;
        private final Map<String, String> known = new HashMap<>();
        private Watch watch;
        private int eventsSeen;

        Watcher(String version, String selector) {
            this.version = version;
            query = "fieldSelector=" + selector;
        }

        /** Reads events until they add up to what a list shows. */
        void catchUp() throws IOException, InterruptedException {
            Response list = get(collection(version), query);
            if (list.status() != 200) {
                return;
            }
            var listed = new HashMap<String, String>();
            parse(list)
                    .path("items")
                    .forEach(item -> listed.put(name(item), resourceVersion(item)));
            if (watch == null) {
                watch = server.watch(collection(version), query + "&watch=1&resourceVersion=0");
            }
            await(
                    this + " stays behind the list",
                    () -> {
                        read();
                        return known.equals(listed);
                    });
        }

        void awaitEnd() {
            if (watch != null) {
                await(this + " outlives its schema", watch.ended()::getAsBoolean);
                read();
                watch.close().run();
                watch = null;
                eventsSeen = 0;
                known.clear();
            }
        }

        private void read() {
            List<JsonNode> events = watch.events().get();
            for (JsonNode event : events.subList(eventsSeen, events.size())) {
                JsonNode object = event.get("object");
                String type = event.get("type").asString();
                Findings.addFields(this + " " + type + " " + name(object), object, lines);
                if (type.equals("DELETED")) {
                    known.remove(name(object));
                } else {
                    known.put(name(object), resourceVersion(object));
                }
            }
            eventsSeen = events.size();
        }

        @Override
        public String toString() {
            return "watch " + version + " " + query;
        }
    }
}
