package io.trireme.apiserver.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.flowcontrol.FlowConfig;
import io.trireme.apiserver.server.ApiServer.InProcessHandler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Writes the condition that says whether the priority level of a FlowSchema exists. */
record DanglingConditions(InProcessHandler server, InstantSource clock) {
    private static final Logger LOG = LoggerFactory.getLogger(DanglingConditions.class);
    private static final String API_VERSION = FlowControlPolicy.GROUP + "/v1";
    private static final String APPLY =
            "force=true&fieldManager=api-priority-and-fairness-config-consumer-v1";

    /** Updates the schemas whose condition is missing or stale. Returns whether all succeeded. */
    boolean write(List<ObjectNode> schemas, FlowConfig config) throws InterruptedException {
        boolean succeeded = true;
        for (var schema : schemas) {
            String level = Fields.text(schema, "spec", "priorityLevelConfiguration", "name");
            var wanted = condition(level, config.hasLevel(level));
            if (Fields.objects(schema.path("status"), "conditions").stream()
                    .noneMatch(stored -> includes(stored, wanted))) {
                succeeded &= apply(Fields.text(schema, "metadata", "name"), wanted);
            }
        }
        return succeeded;
    }

    private static ObjectNode condition(String level, boolean exists) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("type", "Dangling")
                .put("status", exists ? "False" : "True")
                .put("reason", exists ? "Found" : "NotFound")
                .put(
                        "message",
                        "This FlowSchema references the PriorityLevelConfiguration object named \""
                                + level
                                + (exists ? "\" and it exists" : "\" but there is no such object"));
    }

    private static boolean includes(ObjectNode stored, ObjectNode wanted) {
        return wanted.propertyStream()
                .allMatch(field -> field.getValue().equals(stored.get(field.getKey())));
    }

    private boolean apply(String name, ObjectNode condition) throws InterruptedException {
        var now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        var schema =
                condition.objectNode().put("apiVersion", API_VERSION).put("kind", "FlowSchema");
        schema.putObject("metadata").put("name", name);
        schema.putObject("status")
                .putArray("conditions")
                .add(condition.put("lastTransitionTime", now.toString()));
        var request =
                new ApiRequest(
                        "PATCH",
                        "/apis/" + API_VERSION + "/flowschemas/" + name + "/status",
                        QueryParameters.parse(APPLY),
                        HttpHeaders.of("Content-Type", "application/apply-patch+yaml"),
                        schema.toString().getBytes(UTF_8),
                        Optional.empty(),
                        "in-process");
        int status = server.handle(request, PolicyBootstrap.SYSTEM).status();
        // 404 means that the schema has been deleted since it was read.
        if (status == 200 || status == 404) {
            return true;
        }
        LOG.atWarn()
                .addKeyValue("flowSchema", name)
                .addKeyValue("code", status)
                .log("cannot write the status of a flow schema");
        return false;
    }
}
