package io.trireme.operations.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.apiserver.authorization.AuthorizationConfig;
import io.trireme.apiserver.registry.admission.AdmissionConfigFile;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingValue;
import io.trireme.config.SettingsCopy;
import io.trireme.config.SettingsReport;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.stored.FileSeal;
import io.trireme.config.stored.SettingFiles;
import io.trireme.operations.OperationSimulation;
import io.trireme.operations.Plan;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Step;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

final class ClusterSettingsTest {
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");

    @TempDir private Path directory;
    private Path file;
    private Path pki;
    private CopyFiles files;

    @BeforeEach
    void configure() throws IOException {
        pki = directory.resolve("p k&i");
        EncryptionKey.addAll(EncryptionKey.file(pki), List.of(EncryptionKey.generate()));
        file =
                Files.writeString(
                        directory.resolve("server.yaml"),
                        """
                        name: a
                        cluster-id: test
                        data-dir: %s/data
                        pki-dir: %s
                        members: {a: "127.0.0.1:2380"}
                        api-bind: 127.0.0.1:6443
                        backup-retention: 3
                        """
                                .formatted(directory, pki));
        files = new CopyFiles(load().config());
    }

    private ConfigSource.Loaded load(String... overrides) {
        return new ConfigSource(file, List.of(overrides)).load();
    }

    private ClusterSettings settings(String... arguments) throws IOException {
        var change = SettingsChange.of(SettingsChange.setting(List.of(arguments)).parameters());
        var entries = new TreeMap<String, ClusterSettings.Entry>();
        for (var one : change.set().entrySet()) {
            var sealed = new FileSeal(pki).seal(one.getKey(), one.getValue().files(), _ -> true);
            entries.put(
                    one.getKey(),
                    new ClusterSettings.Entry(change.id(), one.getValue().text(), sealed));
        }
        return new ClusterSettings(entries);
    }

    private ServerConfig set(String... arguments) throws IOException {
        files.write(
                new SettingsCopy("test", settings(arguments), Optional.empty()),
                ClusterSettings.NONE);
        return load().config();
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void clusterSettingOverridesTheFileAndNotTheCommandLine() throws IOException {
        assertEquals(5, set("backup-retention=5").backups().retention());

        assertEquals(
                new SettingValue("5", "5", SettingValue.CLUSTER, "3", "8"),
                load().values().get("backup-retention"));
        assertEquals(
                SettingValue.COMMAND_LINE,
                load("--backup-retention=7").values().get("backup-retention").source());
        assertEquals(7, load("--backup-retention=7").config().backups().retention());
        assertEquals(SettingValue.ofDefault("6h"), load().values().get("backup-interval"));
        assertEquals(3, set().backups().retention());
    }

    @Test
    void joinAndBackupsCopyOnlyTheFilesValues() throws IOException {
        assertEquals(
                Map.of("backup-retention", "3"),
                set("backup-retention=5", "lease-duration=9s").backups().clusterSettings());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\nname: b",
                "\"a\" 'b'",
                "a #b",
                "a: b",
                "a=b=c",
                "010",
                "off",
                "[a] b",
                "\\n ü"
            })
    void valuesStayText(String value) throws IOException {
        assertEquals(List.of(value), set("api-audiences=" + value).tokens().audiences());
        assertFalse(SettingsView.shown(value).contains("\n"));
    }

    @Test
    void listMayBeInBrackets() throws IOException {
        assertEquals(List.of("a,b", "c"), set("api-audiences=[\"a,b\", c]").tokens().audiences());
    }

    @ParameterizedTest
    @CsvSource({
        "service-cidr=10.1.0.0/16, ServiceCIDR",
        "data-dir=/x, belongs to one server",
        "no-such=1, unknown key",
        "backup-retention, KEY=VALUE",
        "oidc-issuer-url=https://id.example, authentication-config",
        "backup-retention=, config unset",
        "token-file=/no/such/file, no such file"
    })
    void badArgumentIsRejectedWithTheReason(String argument, String reason) {
        var e =
                assertThrows(
                        ConfigException.class, () -> SettingsChange.setting(List.of(argument)));
        assertTrue(e.getMessage().contains(reason), e::getMessage);
    }

    @Test
    void fileIsSealedInTheCopyAndDeletedWithItsSetting() throws IOException {
        Path tokens = Files.write(directory.resolve("t.csv"), "s3cret,ann,1\r\n".getBytes(UTF_16));

        Path own = set("token-file=" + tokens).tokenFile().orElseThrow();

        assertEquals("s3cret,ann,1\r\n", Files.readString(own));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(own)));
        assertFalse(Files.readString(SettingsCopy.file(pki, "a")).contains("s3cret"));
        assertEquals(Optional.empty(), set().tokenFile());
        assertFalse(Files.exists(own.getParent()));
    }

    @Test
    void filesThatAFileNamesTravelWithIt() throws IOException {
        Path token = write("token", "s3cret\r\n");
        Path kubeconfig =
                write(
                        "hook.yaml",
                        """
                        current-context: c
                        contexts: [{name: c, context: {cluster: k, user: u}}]
                        clusters: [{name: k, cluster: {server: "https://127.0.0.1:1"}}]
                        users: [{name: u, user: {tokenFile: token}}, {name: other, user: {token: unrelated}}]
                        """);
        Path authorization =
                write(
                        "authorization.yaml",
                        """
                        apiVersion: apiserver.config.k8s.io/v1
                        kind: AuthorizationConfiguration
                        authorizers:
                        - type: Webhook
                          name: hook
                          webhook:
                            timeout: 3s
                            subjectAccessReviewVersion: v1
                            failurePolicy: NoOpinion
                            connectionInfo: {type: KubeConfigFile, kubeConfigFile: %s}
                        - {type: RBAC, name: rbac}
                        """
                                .formatted(kubeconfig));
        String digest = SettingFiles.digest("authorization-config", authorization.toString());

        Path own = set("authorization-config=" + authorization).authorizationConfig().orElseThrow();
        Files.delete(kubeconfig);
        Files.delete(token);

        assertNotEquals(
                AuthorizationConfig.DEFAULT, AuthorizationConfig.parse(Files.readAllBytes(own)));
        Path hook = own.resolveSibling("authorization-config.1");
        assertEquals(Optional.of("s3cret"), KubeconfigContext.read(hook).findToken());
        assertFalse(Files.readString(hook).contains("unrelated"));
        assertEquals(digest, SettingFiles.digest("authorization-config", own.toString()));
    }

    @Test
    void archiveUrlNamesTheServersCopyOfItsCredentials() throws IOException {
        Path credentials = write("aws", "[default]\n");
        String url = "s3://bucket/a?region=r&credentials=" + credentials;

        var own =
                (ArchiveUrl.S3)
                        set("archive-url=" + url).backups().archive().offSite().orElseThrow();

        Path copy = Path.of(own.findOption("credentials").orElseThrow());
        assertTrue(copy.startsWith(pki));
        assertEquals("[default]\n", Files.readString(copy));
        assertEquals(
                SettingFiles.digest("archive-url", url),
                SettingFiles.digest("archive-url", own.toString()));
    }

    @Test
    void trialCountsOnlyWhileTheLinkNamesIt() throws IOException {
        var trial = new SettingsCopy.Trial("1", settings("backup-retention=5"), false);
        files.write(
                new SettingsCopy("test", ClusterSettings.NONE, Optional.of(trial)),
                ClusterSettings.NONE);
        Path link = SettingsCopy.trialLink(file);

        assertEquals(3, load().config().backups().retention());
        Files.createSymbolicLink(link, Path.of("2"));
        assertEquals(3, load().config().backups().retention());
        Files.delete(link);
        Files.createSymbolicLink(link, Path.of("1"));
        assertEquals(5, load().config().backups().retention());
    }

    @Test
    void copyCannotSetAServersOwnKeysNorANewerBuildsNorAPath() throws IOException {
        var entry = new ClusterSettings.Entry("1", "/etc", Optional.empty());
        var entries =
                new TreeMap<>(
                        Map.of("backup-dir", entry, "from-the-future", entry, "token-file", entry));
        files.write(
                new SettingsCopy("test", new ClusterSettings(entries), Optional.empty()),
                ClusterSettings.NONE);

        assertEquals(directory.resolve("backups"), load().config().backups().directory());
        assertEquals(
                Optional.of(pki.resolve("a-settings/1/token-file")), load().config().tokenFile());
    }

    @Test
    void copyThatIsALinkOrDamagedIsRejectedWithoutQuotingIt() throws IOException {
        Path copy = SettingsCopy.file(pki, "a");
        Files.createSymbolicLink(
                copy,
                Files.write(
                        directory.resolve("other"),
                        new SettingsCopy("test", ClusterSettings.NONE, Optional.empty()).encode()));
        assertTrue(
                assertThrows(ConfigException.class, this::load).getMessage().contains("damaged"));

        Files.delete(copy);
        Files.writeString(copy, "s3cret");
        assertFalse(
                assertThrows(ConfigException.class, this::load).getMessage().contains("s3cret"));
    }

    @Test
    void copyOfAnotherClusterIsIgnored() throws IOException {
        var _ = set("backup-retention=5");

        assertEquals(3, load("--cluster-id=restored").config().backups().retention());
    }

    @Test
    void resealedFilesNeedOnlyTheNewestKey() throws IOException {
        ClusterSettings before = settings("token-file=" + write("t.csv", "t,u,1"));
        var newest = EncryptionKey.generate();
        EncryptionKey.addAll(EncryptionKey.file(pki), List.of(newest));

        ClusterSettings after = new FileSeal(pki).reseal(before, _ -> true);
        Files.write(EncryptionKey.file(pki), newest.base64().getBytes(UTF_8));

        assertEquals(List.of(), after.keysDifferingFrom(before));
        assertThrows(ConfigException.class, () -> files.unseal(before));
        CopyFiles.seed(files.config(), after);
        files.unseal(load().cluster());
        assertEquals("t,u,1", Files.readString(load().config().tokenFile().orElseThrow()));
    }

    @Test
    void keyThatSomeServersLackSealsNothing() throws IOException {
        ClusterSettings before = settings("token-file=" + write("t.csv", "t,u,1"));
        var shared = EncryptionKey.generate();
        EncryptionKey.addAll(EncryptionKey.file(pki), List.of(shared, EncryptionKey.generate()));
        var seal = new FileSeal(pki);
        var content = seal.unseal("token-file", before.find("token-file").orElseThrow());

        assertEquals(before, seal.reseal(before, _ -> false));
        assertEquals(
                shared.id(),
                seal.reseal(before, shared.id()::equals)
                        .find("token-file")
                        .flatMap(ClusterSettings.Entry::files)
                        .orElseThrow()
                        .keyId());
        assertEquals(
                shared.id(),
                seal.seal("token-file", content, shared.id()::equals).orElseThrow().keyId());
    }

    @Test
    void firstFormatStillOpens() throws IOException {
        Path fixture = Path.of("src/test/resources/formats/settings-1");
        Files.copy(fixture.resolve("a-settings.json"), SettingsCopy.file(pki, "a"));
        EncryptionKey.addAll(
                EncryptionKey.file(pki), List.of(new EncryptionKey("A".repeat(43) + "=")));

        files.unseal(load().cluster());

        assertEquals(5, load().config().backups().retention());
        assertEquals("t,u,1\n", Files.readString(load().config().tokenFile().orElseThrow()));
    }

    @Test
    void serversDifferByMeaningAndOldOnesAreNotCompared() {
        var reports = new TreeMap<String, Optional<SettingsReport>>();
        reports.put(
                "a",
                Optional.of(
                        new SettingsReport(
                                load("--backup-interval=360m", "--archive-retention=60m").values(),
                                "")));
        reports.put(
                "b",
                Optional.of(
                        new SettingsReport(
                                load(
                                                "--archive-retention=1h",
                                                "--backup-dir=/b",
                                                "--node-failover=fast")
                                        .values(),
                                "")));
        reports.put("old", Optional.empty());

        var document = new SettingsView(load().values(), reports).document();

        assertEquals(List.of("node-failover"), document.differing());
        assertEquals(List.of("old"), document.silent());
    }

    @ParameterizedTest
    @CsvSource({"token-file, true", "lease-duration, false", "encryption-provider-config, false"})
    void planEndsFinishedOrUndoneThroughKills(String key, boolean live) throws Exception {
        Plan plan = new SettingsPlan("1", List.of(key), live, SERVERS).with(List.of());

        assertEquals(
                Set.of(Phase.FINISHED, Phase.UNDONE), OperationSimulation.check(plan).keySet());
        assertEquals(live, plan.steps().stream().noneMatch(step -> step.task().stopsServer()));
        assertEquals(
                key.startsWith("encryption") ? 2 : 1,
                plan.steps().stream().filter(Step::irreversible).count());
    }

    @Test
    void admissionConfigurationTravelsWithItsPluginsFile() throws IOException {
        Path plugin =
                write(
                        "pods.yaml",
                        "\uFEFFapiVersion: pod-security.admission.config.k8s.io/v1\r\nkind: PodSecurityConfiguration\r\ndefaults: {enforce: baseline}\r\n");
        Path file =
                write(
                        "admission.yaml",
                        "{apiVersion: apiserver.config.k8s.io/v1, kind: AdmissionConfiguration, plugins: [{name: PodSecurity, path: pods.yaml}]}");
        var original = AdmissionConfigFile.read(file);

        Path own = set("admission-control-config-file=" + file).admission().file().orElseThrow();
        Files.delete(plugin);

        assertEquals("baseline:latest", original.enforce().toString());
        assertEquals(original, AdmissionConfigFile.read(own));
    }
}
