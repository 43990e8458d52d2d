package io.trireme.node.kubelet.staticpod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.ObjectKey;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

final class ManifestDirectoryTest {
    private static final String WEB =
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: web}
            spec:
              containers:
              - {name: a, image: "app:1", resources: {limits: {cpu: 1, memory: 1Gi}}}
            """;

    @TempDir Path directory;

    private static Pod parse(String manifest, String node) {
        return StaticPodManifest.parse(manifest.getBytes(UTF_8), node).pod();
    }

    @Test
    void podGetsTheNodesNameAndTheApiServersDefaults() {
        Pod pod = parse(WEB, "n1");
        assertEquals(new ObjectKey("default", "web-n1"), ObjectKey.of(pod));
        assertEquals("n1", pod.getSpec().getNodeName());
        assertEquals("Always", pod.getSpec().getRestartPolicy());
        assertEquals("Guaranteed", pod.getStatus().getQosClass());
        assertTrue(Tolerations.tolerate(pod, new Taint("NoExecute", "any", null, null)));
        assertTrue(PodOrigin.isStatic(pod));
    }

    @Test
    void uidChangesWithTheContentAndTheNodeButNotWithTheLayout() {
        String uid = parse(WEB, "n1").getMetadata().getUid();
        assertEquals(
                uid,
                parse("\uFEFF# a comment\r\n" + WEB.replace("\n", "\r\n"), "n1")
                        .getMetadata()
                        .getUid());
        assertNotEquals(uid, parse(WEB, "n2").getMetadata().getUid());
        assertNotEquals(uid, parse(WEB.replace("app:1", "app:2"), "n1").getMetadata().getUid());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    kind: Pod   | kind: Service                                      | Service
                    {name: web} | {}                                                 | metadata.name is required
                    {name: web} | {name: Web}                                        | metadata.name: Invalid value
                    {name: web} | {name: web, namespace: a/b}                        | metadata.namespace: Invalid value
                    {name: web} | {name: [                                           | yaml
                    name: a,    | name: a, ports: [{containerPort: 70000}],          | spec.containers[0].ports[0].containerPort
                    name: a,    | name: a, envFrom: [{secretRef: {name: s}}],        | the spec has secretRef
                    spec:       | spec:\\n  serviceAccount: s                        | the spec has serviceAccountName
                    spec:       | spec:\\n  volumes: [{name: v, configMap: {name: c}}] | the spec has configMap
                    """)
    void invalidManifestNamesItsFault(String part, String replacement, String message) {
        String manifest = WEB.replace(part, replacement.translateEscapes());
        var failure = assertThrows(IllegalArgumentException.class, () -> parse(manifest, "n1"));
        assertTrue(failure.getMessage().contains(message), failure.getMessage());
    }

    @Test
    void badFilesAffectNoOtherPodAndABrokenEditKeepsTheLastVersion() throws IOException {
        var manifests = new ManifestDirectory(directory, "n1");
        Files.writeString(directory.resolve("b.yaml"), WEB);
        Files.write(directory.resolve("a.bin"), new byte[] {0, -1, -2, 7});
        Files.writeString(directory.resolve("a.empty"), "");
        Files.write(directory.resolve("a.large"), new byte[4 << 20]);
        Files.writeString(directory.resolve(".a.yaml.swp"), WEB.replace("web", "hidden"));
        Files.writeString(directory.resolve("b.yaml.bak"), WEB.replace("app:1", "app:0"));
        Files.createDirectory(directory.resolve("a.d"));
        assertEquals(Map.of("b.yaml", parse(WEB, "n1")), manifests.scan().pods());

        Files.delete(directory.resolve("b.yaml.bak"));
        Files.writeString(directory.resolve("b.yaml"), "spec: [");
        assertEquals(Map.of("b.yaml", parse(WEB, "n1")), manifests.scan().pods());

        Files.delete(directory.resolve("b.yaml"));
        assertEquals(Map.of(), manifests.scan().pods());
        assertEquals(
                ManifestScan.EMPTY,
                new ManifestDirectory(directory.resolve("missing"), "n1").scan());
    }

    @Test
    void tabAsIndentationIsNamedWithItsPosition() {
        var thrown =
                assertThrows(
                        IllegalArgumentException.class, () -> parse(WEB.replace("  ", "\t"), "n1"));

        assertTrue(
                thrown.getMessage().contains("line 5, column 1: found character '\\t(TAB)'"),
                thrown::getMessage);
    }

    @Test
    void brokenLinkIsUnreadableAndNotRemoved() throws IOException {
        Path target = Files.writeString(directory.resolve(".target"), WEB);
        Path link = Files.createSymbolicLink(directory.resolve("web"), target);
        var manifests = new ManifestDirectory(directory, "n1");
        ManifestScan before = manifests.scan();

        Files.delete(target);

        assertEquals(before, manifests.scan());
        assertEquals(
                Map.of("web", "java.nio.file.NoSuchFileException: " + link),
                new ManifestDirectory(directory, "n1").scan().unreadable());
        var failure = assertThrows(IOException.class, new ManifestDirectory(link, "n1")::scan);
        assertTrue(failure.getMessage().contains(link.toString()), failure::getMessage);
    }

    @Test
    void podMayComeFromAnyUnreadableFileThatNoValidOnePrecedes() throws IOException {
        Files.writeString(directory.resolve("a"), "spec: [");
        Files.writeString(directory.resolve("b"), WEB);
        Files.writeString(directory.resolve("c"), "spec: [");
        ManifestScan scan = new ManifestDirectory(directory, "n1").scan();
        var web = new ObjectKey("default", "web-n1");
        var other = new ObjectKey("default", "other-n1");

        assertEquals(Set.of("a", "c"), scan.unreadableSources(other).keySet());
        assertEquals(Set.of("a"), scan.unreadableSources(web).keySet());
    }
}
