package io.trireme.node.kubelet.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.cri.ContainerRuntime;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

@Tag("linux")
final class RegistryHostsTest implements NodeEvents {
    private static final String MIRRORED =
            "registries: {docker.io: {mirrors: ['https://m.example']}}";

    private final List<String> events = new ArrayList<>();
    private Path file;
    private Optional<Path> certs;
    private Path hubHosts;
    private RegistryHosts hosts;

    @Override
    public void inform(String reason, String message) {
        events.add(message);
    }

    @Override
    public void warn(String reason, String message) {
        events.add(message);
    }

    @BeforeEach
    void open(@TempDir Path root) {
        file = root.resolve("registries.yaml");
        certs = Optional.of(root.resolve("certs.d"));
        hubHosts = root.resolve("certs.d/docker.io/hosts.toml");
        var runtime =
                (ContainerRuntime)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ContainerRuntime.class},
                                (_, _, _) -> certs);
        hosts = new RegistryHosts(file, runtime, this);
    }

    private void apply(String content) throws Exception {
        Files.writeString(file, content);
        var _ = hosts.sync();
    }

    private void assertLastEventHas(String text) {
        assertTrue(events.getLast().contains(text), events::toString);
    }

    @Test
    void mirrorsKeepTheirOrderAndGetTheirOwnCas() {
        String yaml =
                """
                registries:
                  docker.io:
                    mirrors: [https://m.example:5000/v2/hub/, http://a.example]
                  m.example:5000:
                    ca: 'a "b".pem'
                  lan.example:
                    plain-http: true
                """;
        var config =
                RegistryConfig.parse(
                        ("\uFEFF" + yaml.replace("\n", " \r\n")).getBytes(UTF_8), Path.of("/etc"));

        assertEquals(
                RegistryConfig.MARKER
                        + """
                        [host."https://m.example:5000/v2/hub"]
                        capabilities = ["pull", "resolve"]
                        override_path = true
                        ca = "/etc/a \\"b\\".pem"
                        [host."http://a.example"]
                        capabilities = ["pull", "resolve"]
                        """,
                config.hostsToml("docker.io"));
        assertEquals(
                RegistryConfig.MARKER + "server = \"http://lan.example\"\n[host]\n",
                config.hostsToml("lan.example"));
    }

    @Test
    void removedRegistryLosesItsFile() throws Exception {
        apply(MIRRORED);
        assertTrue(Files.readString(hubHosts).contains("m.example"));

        apply("# none\n");

        assertFalse(Files.exists(hubHosts.getParent()));
        assertEquals(List.of(), events);
    }

    @Test
    void invalidFileIsExplainedAndChangesNothing() throws Exception {
        apply(MIRRORED);

        apply("registries: {docker.io: {mirror: []}}");
        assertLastEventHas("unknown field \"registries.docker.io.mirror\"");
        apply("registries: {'..': {}}");
        assertLastEventHas("must be a registry as image names have it");
        apply("registries: {docker.io: {mirrors: ['https://me:hunter2@m.example']}}");
        assertLastEventHas("mirrors[0]: must be a URL without a password");
        apply("registries: {docker.io: {ca: absent.pem}}");
        assertLastEventHas("absent.pem does not exist");
        apply("registries: {docker.io: {ca: registries.yaml}}");
        var _ = hosts.sync();

        assertEquals(5, events.size());
        assertFalse(events.toString().contains("hunter2"));
        assertTrue(Files.readString(hubHosts).contains("m.example"));
    }

    @Test
    void operatorsFileIsNeitherReplacedNorRemoved() throws Exception {
        Files.createDirectories(hubHosts.getParent());
        Files.writeString(hubHosts, "mine");

        apply(MIRRORED);
        apply("");

        assertLastEventHas("remove " + hubHosts);
        assertEquals("mine", Files.readString(hubHosts));
    }

    @Test
    void containerdWithoutADirectoryMattersOnlyWithRegistries() throws Exception {
        certs = Optional.empty();

        var _ = hosts.sync();
        assertEquals(List.of(), events);

        apply(MIRRORED);
        assertLastEventHas("set config_path");
    }
}
