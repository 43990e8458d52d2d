package io.trireme.operations.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;

final class ManifestFilesTest {
    private static final String ONE = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: one}\n";
    private static final String SEVERAL =
            """
            # A comment.
            ---
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: one}
            data:
              text: |
                grüß
                ---
            --- # Nothing.
            ---
            kind: List
            items:
              - {apiVersion: v1, kind: Secret, metadata: {name: two}}
              - apiVersion: v1
                kind: ServiceList
                items:
                  - metadata: {name: three, namespace: web}
            ...
            """;

    @TempDir private Path directory;

    private List<Manifest> read(String name, byte[] content) throws IOException {
        Path file = Files.write(directory.resolve(name), content);
        return Bundle.unpack(ManifestFiles.read(file).pack("default")).manifests();
    }

    private static List<String> places(List<Manifest> manifests) {
        return manifests.stream().map(one -> one.place() + " " + one.written()).toList();
    }

    private void assertRejected(String message, String name, String text) {
        String actual =
                assertThrows(ConfigException.class, () -> read(name, text.getBytes(UTF_8)))
                        .getMessage();
        assertTrue(actual.contains(message), actual);
    }

    @Test
    void documentsAndItemsOfListsKeepTheirLines() throws IOException {
        assertEquals(
                List.of(
                        "a.yaml:4 configmap one",
                        "a.yaml:15 secret two",
                        "a.yaml:19 service web/three"),
                places(read("a.yaml", SEVERAL.getBytes(UTF_8))));
    }

    @Test
    void everyEncodingAndLineEndGivesTheSameManifests() throws IOException {
        List<Manifest> clean = read("a.yaml", SEVERAL.getBytes(UTF_8));
        for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            byte[] saved = ("\ufeff" + SEVERAL.replace("\n", "\r\n")).getBytes(charset);
            assertEquals(clean, read("a.yaml", saved), charset.name());
        }
    }

    @Test
    void jsonMayHoldSeveralObjectsAndLists() throws IOException {
        String json =
                """
                {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "one"}, "a": [null, 1e3, "\\/"]}
                {
                \t"items": [
                \t\t{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "two"}}
                \t], "kind": "List"
                }
                """;
        List<Manifest> manifests = read("a.json", json.getBytes(UTF_8));

        assertEquals(List.of("a.json:1 secret one", "a.json:4 secret two"), places(manifests));
        assertEquals("[null,1000.0,\"/\"]", manifests.getFirst().tree().path("a").toString());
    }

    @Test
    void errorsNameTheFileAndTheLine() {
        assertRejected("a.yaml:5:5: mapping values", "a.yaml", ONE + "---\na: b: c\n");
        assertRejected(
                "a.yaml:7:1: found unexpected end of stream (while scanning a quoted scalar at line 4",
                "a.yaml",
                ONE + "a: 'open\n\nb: c\n");
        assertRejected("a.yaml:4: key \"apiVersion\" already set", "a.yaml", ONE + ONE);
        assertRejected("a.yaml:4: special characters", "a.yaml", ONE + "a: \1\n");
        assertRejected("a.yaml:5: the document is not a mapping", "a.yaml", ONE + "---\n404\n");
        assertRejected("a.yaml:5: unknown anchor", "a.yaml", ONE + "---\na: *b\n");
        assertRejected("a.yaml:5: kind is missing", "a.yaml", ONE + "---\napiVersion: v1\n");
        assertRejected(
                "a.yaml:1: metadata.name must be a string", "a.yaml", ONE.replace("one", "1"));
        assertRejected("a.yaml:1: metadata.name may not", "a.yaml", ONE.replace("one", "a/b"));
        assertRejected("a.yaml:1: apiVersion must", "a.yaml", ONE.replace("v1", "../v1"));
        assertRejected(
                "a.yaml:5: configmap one is also defined at a.yaml:1",
                "a.yaml",
                ONE + "---\n" + ONE);
        assertRejected("a.json:2: ", "a.json", "{\"kind\": \"List\",\n\"items\": [}");
        assertRejected("a.json:1: ", "a.json", "{\"kind\": \"List\", \"items\": [");
        assertRejected("holds no objects", "a.yaml", "# Nothing.\n---\n");
    }

    @Test
    void directoryIsReadInOrderWithoutHiddenAndOtherFiles() throws IOException {
        for (String name : List.of("b.YML", "a/c.yaml", ".git/d.yaml", ".e.yaml", "README.md")) {
            Path file = directory.resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, ONE.replace("one", "n" + name.length()));
        }

        assertEquals(
                List.of(Path.of("a/c.yaml") + ":1 configmap n8", "b.YML:1 configmap n5"),
                places(Bundle.unpack(ManifestFiles.read(directory).pack("default")).manifests()));
    }

    @Test
    void directoryWithAnEmptyFileIsRejected() throws IOException {
        Files.writeString(directory.resolve("a.yaml"), ONE);
        Files.writeString(directory.resolve("b.yaml"), "\n");

        assertEquals("b.yaml is empty", rejectionOfDirectory());
    }

    @Test
    @Tag("linux")
    void directoryWithABrokenLinkIsRejected() throws IOException {
        Files.writeString(directory.resolve("a.yaml"), ONE);
        Path link = Files.createSymbolicLink(directory.resolve("more"), Path.of("absent"));

        assertEquals(link + " is a broken link, or cannot be read", rejectionOfDirectory());
    }

    private String rejectionOfDirectory() {
        return assertThrows(
                        ConfigException.class, () -> ManifestFiles.read(directory).pack("default"))
                .getMessage();
    }

    @Test
    void fieldsThatTheClusterFillsInAreDropped() throws IOException {
        String role =
                """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRole
                metadata: {name: a, resourceVersion: '7', uid: u}
                aggregationRule: {}
                rules: []
                """;
        var tree = read("a.yaml", role.getBytes(UTF_8)).getFirst().tree();

        assertEquals("{\"name\":\"a\"}", tree.path("metadata").toString());
        assertFalse(tree.has("rules"));
    }

    @Test
    void manifestsThatDoNotFitTheStoreAreRejected() {
        byte[] noise = new byte[2_200_000];
        new Random(1).nextBytes(noise);
        String json =
                "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"a\"},\"a\":\"%s\"}"
                        .formatted(Base64.getEncoder().encodeToString(noise));

        assertRejected("2 MiB when compressed", "a.json", json);
    }

    @Test
    void nameFollowsTheFile() {
        assertEquals("cert-manager-v1-2", ManifestFiles.name(Path.of("x/Cert_Manager v1.2.YAML")));
        assertEquals("web", ManifestFiles.name(Path.of("web/.")));
    }

    @Test
    void storedBundleYieldsOnlyTheHooksOfAnInstallationOrUpgrade() throws IOException {
        String hook =
                "--- {apiVersion: v1, kind: Pod, metadata: {name: %s, annotations: {helm.sh/hook: '%s'}}}\n";
        var text = new StringBuilder(hook.formatted("a", "pre-delete, Post-Install"));
        text.append(hook.formatted("b", "pre-upgrade"));
        for (String events :
                List.of(
                        "pre-delete",
                        "post-delete, pre-rollback",
                        "post-rollback",
                        "test",
                        "test-success")) {
            text.append(hook.formatted("a", events));
        }
        Path file = Files.writeString(directory.resolve("a.yaml"), text);

        Bundle stored = Bundle.unpack(ManifestFiles.read(file).pack("default"));

        assertEquals(7, stored.manifests().size());
        assertEquals(List.of("a.yaml:1 pod a", "a.yaml:2 pod b"), places(stored.select(_ -> true)));
    }

    @Test
    void objectThatNoRequestCanHoldIsRejected() throws IOException {
        String values = ("\"" + "x".repeat(1000) + "\",").repeat(3200);
        Path file =
                Files.writeString(
                        directory.resolve("a.json"),
                        "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"big\"},\"a\":[%s0]}"
                                .formatted(values));

        var refused = assertThrows(ConfigException.class, () -> ManifestFiles.read(file));

        assertEquals(
                "a.json:1: configmap big is larger than a request to the API may be, which is 3 MiB",
                refused.getMessage());
    }
}
