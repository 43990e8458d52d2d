package io.trireme.protection.importing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.YamlTrees;
import io.trireme.config.pki.ImportedPki;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An old cluster's objects, and the plan for them. */
final class PlannedImport {
    final ClusterFacts facts = new ClusterFacts();
    Findings findings = new Findings();
    private final Path directory;

    /**
     * @param directory stands for /etc/kubernetes
     */
    PlannedImport(Path directory) {
        this.directory = directory;
        facts.serviceRanges = List.of("10.9.0.0/16");
    }

    void observe(String group, String plural, String yaml) {
        var object =
                new ImportedObject(
                        new GroupResource(group, plural),
                        (ObjectNode) YamlTrees.parse(yaml.getBytes(UTF_8)).value(),
                        List.of());
        facts.observe(object);
        ObjectChecks.check(object, object.path(), findings);
    }

    void configMap(String name, String key, String text) {
        observe(
                "",
                "configmaps",
                "{metadata: {name: %s, namespace: kube-system}, data: {%s: %s}}"
                        .formatted(name, key, json(text)));
    }

    void k3sNode(String name, String arguments) {
        observe(
                "",
                "nodes",
                "metadata: {name: %s, annotations: {k3s.io/node-args: '%s'}}"
                        .formatted(name, json(arguments.split(" ", -1))));
    }

    /** A manifest that the operator has moved out of its directory. */
    void apiServer(String... flags) throws IOException {
        Files.writeString(
                directory.resolve("kube-apiserver.yaml"),
                "spec: {containers: [{command: %s}]}".formatted(json(flags)));
        facts.observeManifests(directory);
    }

    ImportedSettings plan(boolean k3s, List<String> names, Map<String, String> given)
            throws IOException {
        findings = new Findings();
        var transfer =
                new FlagTransfer(
                        given,
                        new ImportedPki(directory.resolve("pki"), k3s),
                        new ServerKeys(directory),
                        findings);
        transfer.transfer(facts.flags);
        ImportedSettings settings = new SettingsPlan(facts, k3s, names, transfer).plan();
        var _ = transfer.load();
        return settings;
    }

    ImportedSettings planK3s() throws IOException {
        return plan(true, List.of(), Map.of());
    }

    ImportedSettings planKubeadm() throws IOException {
        return plan(false, List.of(), Map.of());
    }

    List<String> lost() {
        return findings.lost.groups().stream()
                .flatMap(group -> group.firstKeys().stream())
                .toList();
    }

    void assertWarns(String text) {
        assertTrue(findings.warnings.toString().contains(text), findings.warnings::toString);
    }

    private static String json(Object value) {
        return JsonMapper.shared().writeValueAsString(value);
    }
}
