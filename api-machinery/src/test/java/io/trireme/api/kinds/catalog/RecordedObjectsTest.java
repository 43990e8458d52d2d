package io.trireme.api.kinds.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupVersion;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;
import io.trireme.api.Transcript;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.pod.PodAdmissionDefaults;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Objects that Kubernetes let somebody create, wherever they were recorded: no rule refuses them.
 * Passed over where the recordings are absent.
 */
class RecordedObjectsTest {
    private static final String CREATE = ">>> create ";

    private final List<String> refused = new ArrayList<>();
    private int count;

    @NeedsRecordings
    @Test
    void whatKubernetesTookIsTaken() throws IOException {
        for (var file : files("transcripts")) {
            for (var exchange : Transcript.read("transcripts/" + file)) {
                if (exchange.method().equals("POST") && exchange.status() == 201) {
                    String namespace = namespace(exchange.path());
                    exchange.request().ifPresent(request -> create(file, namespace, request));
                }
            }
        }
        for (var folder : List.of("controllers", "scheduler")) {
            for (var file : files(folder)) {
                history(Files.readAllLines(Recordings.require(folder + "/" + file)), file);
            }
        }
        assertTrue(count > 500, "objects: " + count);
        assertEquals("", String.join("\n", refused));
    }

    private static String namespace(String path) {
        var parts = List.of(path.split("[/?]", -1));
        int at = parts.indexOf("namespaces") + 1;
        return at > 0 && at < parts.size() ? parts.get(at) : "default";
    }

    private static List<String> files(String folder) throws IOException {
        try (var files = Files.list(Recordings.require(folder))) {
            return files.map(Path::getFileName)
                    .map(Path::toString)
                    .filter(name -> name.endsWith(".txt"))
                    .sorted()
                    .toList();
        }
    }

    /** What was asked, with the object below it as {@code | yaml}; refusals follow. */
    private void history(List<String> lines, String file) {
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).contains(CREATE)) {
                continue;
            }
            var yaml = new StringBuilder();
            while (i + 1 < lines.size() && lines.get(i + 1).stripLeading().startsWith("| ")) {
                yaml.append(lines.get(++i).stripLeading().substring(2)).append('\n');
            }
            if (!yaml.isEmpty() && !lines.get(i + 1).contains("<<< 4")) {
                create(file, "default", YamlTrees.parse(yaml.toString().getBytes(UTF_8)).value());
            }
        }
    }

    private void create(String file, String namespace, JsonNode request) {
        boolean masked = request.toString().contains("\"<base64 of");
        if (masked
                || !(request.deepCopy() instanceof ObjectNode object)
                || !object.path("kind").isString()
                || !object.path("metadata").isObject()) {
            return;
        }
        var kind =
                GroupVersion.parse(object.path("apiVersion").stringValue(""))
                        .kind(object.get("kind").stringValue());
        if (BuiltInKinds.definitions().stream().noneMatch(one -> one.kind().equals(kind))) {
            return;
        }
        count++;
        Fields.putIfAbsent(Fields.child(object, "metadata"), "namespace", namespace);
        var faults = faults(kind, object);
        if (!faults.isEmpty()) {
            refused.add(file + ": " + request + "\n    " + faults);
        }
    }

    private static List<?> faults(GroupVersionKind kind, ObjectNode object) {
        var rules = BuiltInKinds.rules(kind);
        var metadata = Fields.child(object, "metadata");
        Fields.putIfAbsent(metadata, "name", "generated");
        metadata.put("uid", "uid-0");
        rules.applyDefaults(object);
        if (kind.kind().equals("Pod")) {
            PodAdmissionDefaults.apply(object, PodAdmissionDefaults.Priority.NONE);
        }
        rules.prepareForCreate(object);
        return rules.validateCreate(object);
    }
}
