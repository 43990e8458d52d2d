package io.trireme.scheduler.config;

import static io.trireme.scheduler.framework.ExtensionPoint.FILTER;
import static io.trireme.scheduler.framework.ExtensionPoint.PRE_SCORE;
import static io.trireme.scheduler.framework.ExtensionPoint.SCORE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.plugins.DefaultPlugins;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

final class SchedulerConfigFileTest {
    private static final String HEAD =
            "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
    private static final PluginRegistry REGISTRY = DefaultPlugins.registry();

    @TempDir Path directory;

    private SchedulerPolicy read(byte[] bytes) throws IOException {
        return SchedulerConfigFile.read(
                Files.write(directory.resolve("scheduler.yaml"), bytes), REGISTRY);
    }

    private SchedulerPolicy read(String yaml) throws IOException {
        return read((HEAD + yaml).getBytes(UTF_8));
    }

    private Profile profile(String plugins) throws IOException {
        return read("profiles: [{plugins: " + plugins + "}]").profiles().getFirst();
    }

    @Test
    void fieldsOfTheProcessAreAcceptedAndLeaveTheDefaultPolicy() throws IOException {
        assertEquals(
                SchedulerPolicy.of(REGISTRY.defaultProfile(Profile.DEFAULT_NAME)),
                read(
                        "clientConnection: {qps: 50}\nleaderElection: {leaderElect: true}\nparallelism: 16"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkAndCrlfAreRead(String encoding) throws IOException {
        String text = "\ufeff" + HEAD + "podMaxBackoffSeconds: 30\n";
        var policy = read(text.replace("\n", "\r\n").getBytes(Charset.forName(encoding)));
        assertEquals(Duration.ofSeconds(30), policy.podMaxBackoff());
    }

    @Test
    void profileInheritsOrOverridesThePercentage() throws IOException {
        var policy =
                read(
                        "percentageOfNodesToScore: 30\nprofiles: [{schedulerName: a}, {schedulerName: b, percentageOfNodesToScore: 0}]");
        assertEquals(
                List.of(30, 0),
                policy.profiles().stream().map(Profile::percentageOfNodesToScore).toList());
    }

    @Test
    void multiPointDisablesAPluginEverywhere() throws IOException {
        var profile = profile("{multiPoint: {disabled: [{name: TaintToleration}]}}");
        assertFalse(
                profile.plugins().values().stream()
                        .anyMatch(names -> names.contains("TaintToleration")));
        assertTrue(profile.pluginsAt(FILTER).contains("NodeAffinity"));
    }

    @Test
    void starClearsOnePointOnly() throws IOException {
        var profile =
                profile(
                        "{score: {disabled: [{name: '*'}], enabled: [{name: NodeAffinity, weight: 7}]}}");
        assertEquals(List.of("NodeAffinity"), profile.pluginsAt(SCORE));
        assertEquals(7, profile.weight("NodeAffinity"));
        assertTrue(profile.pluginsAt(FILTER).contains("TaintToleration"));
    }

    @Test
    void pointOverridesWeightAndOrderOfMultiPoint() throws IOException {
        var profile =
                profile(
                        "{multiPoint: {enabled: [{name: ImageLocality, weight: 4}, {name: NodeAffinity, weight: 5}]},"
                                + " score: {enabled: [{name: ImageLocality, weight: 9}]}}");
        assertEquals("ImageLocality", profile.pluginsAt(SCORE).getFirst());
        assertEquals(
                List.of(9, 5, 3),
                Stream.of("ImageLocality", "NodeAffinity", "TaintToleration")
                        .map(profile::weight)
                        .toList());
    }

    @Test
    void scoringPluginKeepsItsPreScore() throws IOException {
        assertTrue(
                profile("{preScore: {disabled: [{name: '*'}]}}")
                        .pluginsAt(PRE_SCORE)
                        .contains("PodTopologySpread"));
    }

    @Test
    void resourcesThatAnExtenderAccountsForAreIgnoredByFit() throws IOException {
        var policy =
                read(
                        """
                        profiles:
                        - pluginConfig:
                          - {name: NodeResourcesFit, args: {kind: NodeResourcesFitArgs, ignoredResources: [a.example/x]}}
                        extenders:
                        - {urlPrefix: "http://127.0.0.1/optional", ignorable: true}
                        - urlPrefix: http://127.0.0.1/gpu/
                          managedResources: [{name: a.example/gpu, ignoredByScheduler: true}]
                        """);
        assertEquals(
                "{\"ignoredResources\":[\"a.example/x\",\"a.example/gpu\"]}",
                policy.profiles().getFirst().arguments().get("NodeResourcesFit").toString());
        assertEquals(
                List.of("http://127.0.0.1/gpu", "http://127.0.0.1/optional"),
                policy.extenders().stream().map(Extender::name).toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    profile: [] | unknown field "profile"
                    kind: Policy | "kind"
                    profiles: [ | yaml: line
                    profiles: [{plugins: {scoring: {}}}] | profiles[0].plugins: unknown field "scoring"
                    profiles: [{plugins: {score: {enabled: [{name: Nope}]}}}] | score.enabled[0].name: unknown plugin "Nope"
                    profiles: [{plugins: {score: {disabled: [{name: Nope}]}}}] | unknown plugin "Nope"
                    profiles: [{pluginConfig: [{name: Nope}]}] | unknown plugin "Nope"
                    profiles: [{pluginConfig: [{name: NodeAffinity}, {name: NodeAffinity}]}] | configured twice
                    profiles: [{plugins: {score: {enabled: [{name: NodePorts}]}}}] | "NodePorts" does not extend Score
                    profiles: [{plugins: {bind: {disabled: [{name: '*'}]}}}] | bind: at least one plugin
                    profiles: [{plugins: {queueSort: {disabled: [{name: '*'}]}}}] | queueSort: exactly one plugin
                    profiles: [{schedulerName: a}, {}] | profiles[1].schedulerName: is required
                    profiles: [{schedulerName: a}, {schedulerName: a}] | duplicate profile
                    percentageOfNodesToScore: 101 | from 0 to 100, not 101
                    podInitialBackoffSeconds: 11 | podMaxBackoffSeconds: must be at least
                    extenders: [{urlPrefix: extender}] | urlPrefix: must be http
                    extenders: [{urlPrefix: 'http://127.0.0.1', prioritizeVerb: p}] | weight: must be positive
                    extenders: [{urlPrefix: 'http://127.0.0.1', httpTimeout: soon}] | httpTimeout: must be a duration
                    extenders: [{urlPrefix: 'http://127.0.0.1', enableHTTPS: true}] | begins with https://
                    extenders: [{urlPrefix: 'https://127.0.0.1', tlsConfig: {caFile: absent.crt}}] | caFile: cannot read absent.crt
                    extenders: [{urlPrefix: 'https://127.0.0.1', tlsConfig: {caData: YWJj}}] | extenders[0].tlsConfig:
                    """)
    void mistakeIsNamed(String yaml, String message) {
        var failure = assertThrows(IllegalArgumentException.class, () -> read(yaml));
        assertTrue(failure.getMessage().contains(message), failure::getMessage);
    }
}
