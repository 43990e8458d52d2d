package io.trireme.apiserver.registry;

import static io.trireme.apiserver.registry.AdmissionFixture.DEFAULT;
import static io.trireme.apiserver.registry.AdmissionFixture.REGISTRATION;
import static io.trireme.apiserver.registry.AdmissionFixture.assertDenied;
import static io.trireme.apiserver.registry.AdmissionFixture.pod;
import static io.trireme.apiserver.registry.AdmissionFixture.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.podsecurity.PodSecurityConfig;
import io.trireme.apiserver.registry.admission.AdmissionConfig;
import io.trireme.apiserver.registry.admission.AdmissionConfigFile;
import io.trireme.apiserver.registry.admission.DefaultTolerations;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The defaults and exemptions of PodSecurity, and AlwaysPullImages. */
final class AdmissionConfigTest {
    private static final String PODS = DEFAULT + "pods";
    private static final String BASELINE = "defaults: {enforce: baseline, enforce-version: v1.30}";
    private static final String HOST = ", 'hostPID': true";

    @TempDir private Path directory;
    private final InMemoryStore store = new InMemoryStore();

    private PodSecurityConfig read(String plugins) throws IOException {
        return AdmissionConfigFile.read(
                Files.writeString(
                        directory.resolve("admission.yaml"),
                        "{apiVersion: apiserver.config.k8s.io/v1, kind: AdmissionConfiguration, plugins: [%s]}"
                                .formatted(plugins)));
    }

    private static String podSecurity(String fields) {
        return "{name: PodSecurity, configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, %s}}"
                .formatted(fields);
    }

    private AdmissionFixture open(String fields) throws Exception {
        var server =
                new AdmissionFixture(
                        store,
                        new AdmissionConfig(
                                DefaultTolerations.STANDARD, read(podSecurity(fields)), false));
        server.createDefaultAccount();
        return server;
    }

    private AdmissionFixture openPullingAlways() {
        return new AdmissionFixture(
                store,
                new AdmissionConfig(DefaultTolerations.STANDARD, PodSecurityConfig.DEFAULT, true));
    }

    /** Labels the namespace, and returns the warnings. */
    private static List<String> enforce(AdmissionFixture server, String level)
            throws InterruptedException {
        var answer =
                server.patch(
                        "/api/v1/namespaces/default",
                        "{'metadata': {'labels': {'pod-security.kubernetes.io/enforce': '%s'}}}"
                                .formatted(level));
        assertEquals(200, answer.status(), answer::body);
        server.registry.catchUp();
        return answer.headers().all("Warning");
    }

    @Test
    void defaultAppliesUntilALabelOverridesIt() throws Exception {
        try (var server = open(BASELINE)) {
            assertDenied(
                    403,
                    "\"baseline:v1.30\": host namespaces (hostPID=true)",
                    server.post(PODS, pod("a", HOST)));

            assertEquals(List.of(), enforce(server, "privileged"));

            assertEquals(201, server.post(PODS, pod("a", HOST)).status());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "namespaces: [default], namespace",
        "usernames: [admin], user",
        "runtimeClasses: [kata], runtimeClass"
    })
    void exemptPodIsAdmittedAndAudited(String exemption, String reason) throws Exception {
        try (var server = open(BASELINE + ", exemptions: {" + exemption + "}")) {
            server.create(
                    "/apis/node.k8s.io/v1/runtimeclasses",
                    "{'metadata': {'name': 'kata'}, 'handler': 'kata'}");

            assertEquals(
                    Map.of("pod-security.kubernetes.io/exempt", reason),
                    server.annotationsOf(
                            "Metadata",
                            directory,
                            PODS,
                            pod("a", HOST + ", 'runtimeClassName': 'kata'")));
        }
    }

    @Test
    void labelOfAnExemptNamespaceGivesAWarning() throws Exception {
        try (var server = open(BASELINE + ", exemptions: {namespaces: [default]}")) {
            String warning = enforce(server, "restricted").getFirst();

            assertTrue(
                    warning.contains("the policy (enforce=restricted:v1.30) will be ignored"),
                    warning);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    defaults: {enforce: strict}              | defaults.enforce: Invalid value: "strict"
                    defaults: {warn-version: 1.30}           | defaults.warn-version: Invalid value: must be a string
                    defaults: {audit-version: v2}            | defaults.audit-version: Invalid value: "v2"
                    default: {enforce: baseline}             | unknown field "plugins[0].configuration.default"
                    exemptions: {namespaces: [kube-*]}       | namespaces[0]: Invalid value: "kube-*"
                    exemptions: {usernames: [a, a]}          | usernames[1]: Duplicate value: "a"
                    exemptions: {runtimeClasses: [""]}       | runtimeClasses[0]: Required value
                    {name: EventRateLimit}                   | plugins[0].name: Unsupported value: "EventRateLimit"
                    {name: PodSecurity}, {name: PodSecurity} | plugins[1].name: Duplicate value
                    {name: PodSecurity, path: gone.yaml}     | "gone.yaml": the file does not exist
                    """)
    void errorNamesTheField(String text, String expected) {
        String plugins = text.startsWith("{") ? text : podSecurity(text);

        var e = assertThrows(IllegalArgumentException.class, () -> read(plugins));

        assertTrue(e.getMessage().contains(expected), e::getMessage);
    }

    @Test
    void newPodsPullAlwaysAndOlderOnesStayWritable() throws Exception {
        String images =
                ", 'initContainers': [{'name': 'i', 'image': 'i:1', 'imagePullPolicy': 'Never'}], 'volumes': [{'name': 'v', 'image': {'reference': 'v:1'}}]";
        try (var before = open("");
                var server = openPullingAlways()) {
            before.create(PODS, pod("old", images));

            var created = server.create(PODS, pod("new", images));
            var updated = server.patch(PODS + "/old", "{'metadata': {'labels': {'a': 'b'}}}");

            assertEquals("Always", created.text("/spec/initContainers/0/imagePullPolicy"));
            assertEquals("Always", created.text("/spec/volumes/0/image/pullPolicy"));
            assertEquals("Never", updated.text("/spec/initContainers/0/imagePullPolicy"));
            assertEquals(
                    422,
                    server.patch(
                                    PODS + "/old",
                                    "{'spec': {'initContainers': [{'name': 'i', 'image': 'private:1'}]}}")
                            .status());
        }
    }

    @Test
    void policyThatIsChangedBackIsDenied() throws Exception {
        try (var server = openPullingAlways()) {
            server.createDefaultAccount();
            server.create(
                    REGISTRATION + "mutatingadmissionpolicies",
                    """
                    {'metadata': {'name': 'p'}, 'spec': {'reinvocationPolicy': 'IfNeeded',
                     'matchConstraints': {'resourceRules': [%s]},
                     'mutations': [{'patchType': 'JSONPatch', 'jsonPatch': {'expression':
                       '[JSONPatch{op: `add`, path: `/spec/containers/0/imagePullPolicy`, value: `Never`}]'}}]}}
                    """
                            .formatted(rule("CREATE", "/v1/pods")));
            server.create(
                    REGISTRATION + "mutatingadmissionpolicybindings",
                    "{'metadata': {'name': 'p'}, 'spec': {'policyName': 'p'}}");

            assertDenied(
                    403,
                    "spec.containers[0].imagePullPolicy: Unsupported value: \"Never\": supported values: \"Always\"",
                    server.post(PODS, pod("a", "")));
        }
    }
}
