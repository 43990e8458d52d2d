package io.trireme.apiserver.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.Checksums;
import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;

import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

final class BootstrapPolicyTest {
    /** Has a rule there that only the recorded distribution adds. */
    private static final String PATCHED =
            "clusterroles  system:controller:endpointslicemirroring-controller";

    private static ObjectNode json(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text);
    }

    @NeedsRecordings
    @Test
    void rolesAndBindingsAreThoseOfARecordedServer() throws IOException {
        var folder = Recordings.require("bootstrap");
        var recorded = new TreeMap<String, ObjectNode>();
        for (String resource :
                Set.of("clusterroles", "roles", "clusterrolebindings", "rolebindings")) {
            var file = folder.resolve("rbac.authorization.k8s.io_v1_" + resource + ".yaml");
            var yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
            for (Object document : yaml.loadAll(Files.readString(file))) {
                var object = (ObjectNode) JsonMapper.shared().valueToTree(document);
                var metadata = (ObjectNode) object.path("metadata");
                metadata.remove(Set.of("uid", "resourceVersion", "creationTimestamp"));
                if (object.path("rules").isNull()) {
                    object.putArray("rules");
                }
                recorded.put(key(resource, object), object);
            }
        }
        var ours = new TreeMap<String, ObjectNode>();
        for (var wanted : BootstrapPolicy.all()) {
            var object = wanted.object().deepCopy();
            if (object.path("subjects").isEmpty()) {
                object.remove("subjects");
            }
            ours.put(key(wanted.resource().resource(), object), object);
        }
        ours.keySet().removeIf(name -> name.contains(" trireme:"));
        assertEquals(recorded.keySet(), ours.keySet());
        var differing = new TreeSet<String>();
        recorded.forEach((name, object) -> {
            if (!object.equals(ours.get(name))) {
                differing.add(name);
            }
        });
        assertEquals(Set.of(PATCHED), differing);
    }

    @Test
    void rolesAndBindingsAreUnchanged() throws IOException {
        var checksums = new Checksums();
        for (var wanted : BootstrapPolicy.all()) {
            checksums.add(key(wanted.resource().resource(), wanted.object()), wanted.object());
        }
        checksums.assertMatch("rbac-bootstrap.txt");
    }

    private static String key(String resource, ObjectNode object) {
        var metadata = object.path("metadata");
        return resource
                + " "
                + metadata.path("namespace").asString("")
                + " "
                + metadata.path("name").asString();
    }

    @Test
    void everyControllerBindingHasItsServiceAccount() {
        var names =
                BootstrapPolicy.accountsPlan().wanted().stream()
                        .map(BootstrapPlan.Wanted::name)
                        .toList();
        assertTrue(
                names.containsAll(Set.of("generic-garbage-collector", "bootstrap-signer")),
                names::toString);
        assertEquals(Set.copyOf(names).size(), names.size());
    }

    @Test
    void missingRulesAreAddedAndOthersStay() {
        var stored = json("{\"metadata\":{},\"rules\":[{\"verbs\":[\"own\"]}]}");
        var wanted = json("{\"rules\":[{\"verbs\":[\"get\"]}]}");
        var result = BootstrapPolicy.reconciled(stored, wanted).orElseThrow();
        assertEquals(
                "[{\"verbs\":[\"own\"]},{\"verbs\":[\"get\"]}]", result.path("rules").toString());
        assertEquals(Optional.empty(), BootstrapPolicy.reconciled(result, wanted));
    }

    @Test
    void objectThatOptedOutIsLeftAlone() {
        var stored =
                json(
                        """
                        {"metadata":{"annotations":{
                         "rbac.authorization.kubernetes.io/autoupdate":"false"}},"rules":null}\
                        """);
        var wanted = json("{\"rules\":[{\"verbs\":[\"get\"]}]}");
        assertTrue(BootstrapPolicy.reconciled(stored, wanted).isEmpty());
    }
}
