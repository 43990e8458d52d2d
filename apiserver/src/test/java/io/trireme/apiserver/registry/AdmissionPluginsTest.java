package io.trireme.apiserver.registry;

import static io.trireme.apiserver.registry.AdmissionFixture.DEFAULT;
import static io.trireme.apiserver.registry.AdmissionFixture.assertDenied;
import static io.trireme.apiserver.registry.AdmissionFixture.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Built-in admission plugins, in cases that no recording shows. */
final class AdmissionPluginsTest {
    private static final String PODS = DEFAULT + "pods";

    private final AdmissionFixture api = new AdmissionFixture();

    @BeforeEach
    void open() throws InterruptedException {
        api.createDefaultAccount();
    }

    @AfterEach
    void close() {
        api.close();
    }

    private TestRegistry.Answer mirror(String more) throws InterruptedException {
        return api.post(
                PODS + "?dryRun=All",
                pod("m", ", 'nodeName': 'n'" + more)
                        .replace(
                                "'name': 'm'",
                                "'name': 'm', 'annotations': {'kubernetes.io/config.mirror': 'x'}"));
    }

    @Test
    void mirrorPodGetsNoCredentials() throws Exception {
        assertEquals(201, mirror("").status());
        assertDenied(
                403,
                "may not reference service accounts",
                mirror(", 'serviceAccountName': 'default'"));
        for (String reference :
                List.of(
                        "'volumes': [{'name': 's', 'secret': {'secretName': 's'}}]",
                        "'volumes': [{'name': 's', 'projected': {'sources': [{'secret': {'name': 's'}}]}}]",
                        "'volumes': [{'name': 's', 'csi': {'driver': 'd', 'nodePublishSecretRef': {'name': 's'}}}]",
                        "'imagePullSecrets': [{'name': 's'}]",
                        "'initContainers': [{'name': 'i', 'image': 'i', 'envFrom': [{'secretRef': {'name': 's'}}]}]")) {
            assertDenied(403, "a mirror pod may not reference secrets", mirror(", " + reference));
        }
        assertDenied(
                403,
                "may not use ServiceAccountToken volume projections",
                mirror(
                        ", 'volumes': [{'name': 't', 'projected': {'sources': [{'serviceAccountToken': {'path': 't'}}]}}]"));
    }

    @Test
    void accountLimitsTheSecretsOfItsPods() throws Exception {
        api.create(
                DEFAULT + "serviceaccounts",
                """
                {'metadata': {'name': 'narrow',
                              'annotations': {'kubernetes.io/enforce-mountable-secrets': 'true'}},
                 'secrets': [{'name': 'own'}]}\
                """);
        String narrow = ", 'serviceAccountName': 'narrow', ";
        String volume = narrow + "'volumes': [{'name': 's', 'secret': {'secretName': 'own'}}]";
        String unlisted =
                "secret.secretName=\"other\" is not allowed because service account narrow does not reference that secret";
        String container =
                "[{'name': 'x', 'image': 'i', 'env': [{'name': 'V', 'valueFrom': {'secretKeyRef': {'name': 'other', 'key': 'k'}}}]}]";

        assertDenied(
                403,
                "volume with " + unlisted,
                api.post(PODS, pod("p", volume.replace("own", "other"))));
        assertDenied(
                403,
                "init container x with envVar V referencing " + unlisted,
                api.post(PODS, pod("p", narrow + "'initContainers': " + container)));
        assertDenied(
                403,
                "does not reference that imagePullSecret",
                api.post(PODS, pod("p", narrow + "'imagePullSecrets': [{'name': 'own'}]")));
        api.create(PODS, pod("p", volume));
        assertDenied(
                403,
                "ephemeral container x with envVar V referencing " + unlisted,
                api.patch(
                        PODS + "/p/ephemeralcontainers",
                        "{'spec': {'ephemeralContainers': " + container + "}}"));
        String whole =
                "[{'name': 'x', 'image': 'i', 'envFrom': [{'secretRef': {'name': 'other'}}]}]";
        assertDenied(
                403,
                "init container x with envFrom referencing " + unlisted,
                api.post(PODS, pod("q", narrow + "'initContainers': " + whole)));
        assertDenied(
                403,
                "ephemeral container x with envFrom referencing " + unlisted,
                api.patch(
                        PODS + "/p/ephemeralcontainers",
                        "{'spec': {'ephemeralContainers': " + whole + "}}"));
    }

    @Test
    void denialNamesThePrefixOfAGeneratedName() throws Exception {
        var denied =
                api.post(
                        PODS,
                        pod("p-", ", 'serviceAccountName': 'none'")
                                .replace("'name': 'p-'", "'generateName': 'p-'"));

        assertEquals("p-", denied.text("/details/name"), denied::body);
    }

    private void runPodOnNode() throws InterruptedException {
        api.create(
                "/api/v1/nodes",
                "{'metadata': {'name': 'n'}, 'status': {'allocatable': {'cpu': '2', 'memory': '1Gi'}}}");
        api.create(
                PODS,
                """
                {'metadata': {'name': 'p'}, 'spec': {'nodeName': 'n',
                 'initContainers': [{'name': 'i', 'image': 'i', 'resources': {'requests': {'cpu': '100m'}}}],
                 'containers': [{'name': 'c', 'image': 'i', 'resources': {'requests': {'cpu': '100m'}}}]}}\
                """);
        var running =
                api.patch(
                        PODS + "/p/status",
                        """
                        {'status': {'containerStatuses': [{'name': 'c', 'image': 'i', 'state': {'running': {}},
                                                           'resources': {'requests': {'cpu': '100m'}}}]}}\
                        """);
        assertEquals(200, running.status(), running::body);
    }

    private TestRegistry.Answer resize(String list, String name, String cpu)
            throws InterruptedException {
        return api.patch(
                PODS + "/p/resize",
                "{'spec': {'%s': [{'name': '%s', 'resources': {'requests': {'cpu': '%s'}}}]}}"
                        .formatted(list, name, cpu));
    }

    private void patchNode(String patch) throws InterruptedException {
        assertEquals(200, api.patch("/api/v1/nodes/n/status", patch).status());
        api.registry.catchUp();
    }

    @Test
    void resizeMustFitALinuxNode() throws Exception {
        runPodOnNode();

        var tooLarge = resize("containers", "c", "10000");

        assertDenied(
                403,
                "node didn't have enough allocatable resources: cpu, requested: 10000000, allocatable: 2000",
                tooLarge);
        assertEquals("NodeCapacity", tooLarge.text("/details/causes/0/reason"));
        assertEquals(200, resize("containers", "c", "2").status());
        patchNode("{'metadata': {'labels': {'kubernetes.io/os': 'windows'}}}");
        assertDenied(403, "node \"n\" is \"windows\"", resize("containers", "c", "1"));
    }

    @Test
    void resizeOfAnInitContainerNeedsADeclaredFeature() throws Exception {
        runPodOnNode();

        assertDenied(
                403,
                "features InPlacePodVerticalScalingInitContainers which are not available on node \"n\"",
                resize("initContainers", "i", "1"));
        patchNode("{'status': {'declaredFeatures': ['InPlacePodVerticalScalingInitContainers']}}");
        assertEquals(200, resize("initContainers", "i", "1").status());
    }

    @Test
    void podLimitCountsSidecarsAndContainersWithoutALimit() throws Exception {
        api.create(
                DEFAULT + "limitranges",
                "{'metadata': {'name': 'l'}, 'spec': {'limits': [{'type': 'Pod', 'max': {'memory': '1Gi'}}]}}");
        String limited = "'image': 'i', 'resources': {'limits': {'memory': '768Mi'}}";

        var denied =
                api.post(
                        PODS,
                        """
                        {'metadata': {'name': 'p'}, 'spec': {
                         'initContainers': [{'name': 's', 'restartPolicy': 'Always', %1$s}],
                         'containers': [{'name': 'a', %1$s}, {'name': 'b', 'image': 'i'}]}}\
                        """
                                .formatted(limited));

        assertDenied(403, "maximum memory usage per Pod is 1Gi, but limit is 1536Mi", denied);
    }

    @Test
    void terminatingNamespaceRejectsBindingsEvictionsAndTokens() throws Exception {
        String namespace = "/api/v1/namespaces/n";
        api.create("/api/v1/namespaces", "{'metadata': {'name': 'n'}}");
        api.create(namespace + "/serviceaccounts", "{'metadata': {'name': 'default'}}");
        api.create(namespace + "/pods", pod("p", ""));
        api.registry.call("DELETE", namespace, "");
        api.registry.catchUp();
        String terminating = "because it is being terminated";

        assertDenied(
                403,
                terminating,
                api.post(
                        namespace + "/pods/p/binding",
                        "{'metadata': {'name': 'p'}, 'target': {'name': 'n'}}"));
        assertDenied(
                403,
                terminating,
                api.post(namespace + "/pods/p/eviction", "{'metadata': {'name': 'p'}}"));
        assertDenied(
                403, terminating, api.post(namespace + "/serviceaccounts/default/token", "{}"));
    }

    private void quota(String resource, String hard, String used, String more)
            throws InterruptedException {
        String limit = "'hard': {'%s': '%s'}".formatted(resource, hard);
        api.create(
                DEFAULT + "resourcequotas",
                "{'metadata': {'name': 'q'}, 'spec': {" + limit + more + "}}");
        api.patch(
                DEFAULT + "resourcequotas/q/status",
                "{'status': {%s, 'used': {'%s': '%s'}}}".formatted(limit, resource, used));
        api.registry.catchUp();
    }

    @Test
    void podThatEntersAQuotasScopeIsCharged() throws Exception {
        quota("pods", "1", "0", ", 'scopes': ['Terminating']");
        api.create(PODS, pod("a", ""));
        api.create(PODS, pod("b", ""));
        String deadline = "{'spec': {'activeDeadlineSeconds': 60}}";

        assertEquals(200, api.patch(PODS + "/a", deadline).status());
        assertDenied(
                403,
                "requested: pods=1, used: pods=1, limited: pods=1",
                api.patch(PODS + "/b", deadline));
    }

    @Test
    void statusOfAClaimIsChargedBeyondTheQuota() throws Exception {
        quota("requests.storage", "1Gi", "0", "");
        api.create(
                DEFAULT + "persistentvolumeclaims",
                """
                {'metadata': {'name': 'c'}, 'spec': {'accessModes': ['ReadWriteOnce'],
                 'resources': {'requests': {'storage': '1Gi'}}}}\
                """);

        var grown =
                api.patch(
                        DEFAULT + "persistentvolumeclaims/c/status",
                        "{'status': {'allocatedResources': {'storage': '2Gi'}}}");

        assertEquals(200, grown.status(), grown::body);
        assertEquals(
                "2Gi",
                api.registry
                        .get(DEFAULT + "resourcequotas/q")
                        .text("/status/used/requests.storage"));
    }
}
