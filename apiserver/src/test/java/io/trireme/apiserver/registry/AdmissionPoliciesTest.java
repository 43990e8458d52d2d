package io.trireme.apiserver.registry;

import static io.trireme.apiserver.registry.AdmissionFixture.DEFAULT;
import static io.trireme.apiserver.registry.AdmissionFixture.REGISTRATION;
import static io.trireme.apiserver.registry.AdmissionFixture.assertDenied;
import static io.trireme.apiserver.registry.AdmissionFixture.json;
import static io.trireme.apiserver.registry.AdmissionFixture.pod;
import static io.trireme.apiserver.registry.AdmissionFixture.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.HttpHeaders;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

/** The matching and the variables of admission policies, and the permissions to write them. */
final class AdmissionPoliciesTest {
    private static final String POLICIES = REGISTRATION + "validatingadmissionpolicies";
    private static final String BINDINGS = REGISTRATION + "validatingadmissionpolicybindings";
    private static final String MAPS = DEFAULT + "configmaps";
    private static final String MAP = "{'metadata': {'name': 'a'}}";
    private static final String ON_MAPS = rule("CREATE", "/v1/configmaps");

    private final AdmissionFixture api = new AdmissionFixture();

    @AfterEach
    void close() {
        api.close();
    }

    private static String policy(String name, String rule, String spec) {
        return "{'metadata': {'name': '%s'}, 'spec': {'matchConstraints': {'resourceRules': [%s]}, %s}}"
                .formatted(name, rule, spec);
    }

    private static String binding(String name, String spec) {
        return "{'metadata': {'name': '%1$s'}, 'spec': {'policyName': '%1$s' %2$s}}"
                .formatted(name, spec);
    }

    private static String validation(String expression) {
        return "'validations': [{'expression': '" + expression + "', 'message': 'denied'}]";
    }

    private void require(String name, String rule, String expression) throws InterruptedException {
        api.create(POLICIES, policy(name, rule, validation(expression)));
        api.create(BINDINGS, binding(name, ", 'validationActions': ['Deny']"));
    }

    private void mutate(String rule, String expression) throws InterruptedException {
        api.create(
                REGISTRATION + "mutatingadmissionpolicies",
                policy(
                        "m",
                        rule,
                        "'reinvocationPolicy': 'Never', 'mutations': [{'patchType': 'ApplyConfiguration', 'applyConfiguration': {'expression': '%s'}}]"
                                .formatted(expression)));
        api.create(REGISTRATION + "mutatingadmissionpolicybindings", binding("m", ""));
    }

    private TestRegistry.Answer autoscaler(String version, int max, String more)
            throws InterruptedException {
        return api.post(
                "/apis/autoscaling/"
                        + version
                        + "/namespaces/default/horizontalpodautoscalers?dryRun=All",
                """
                {'metadata': {'name': 'h'}, 'spec': {'maxReplicas': %d %s,
                 'scaleTargetRef': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'd'}}}\
                """
                        .formatted(max, more));
    }

    @Test
    void policyOnOneVersionSeesTheOtherConverted() throws Exception {
        require(
                "p",
                rule("CREATE", "autoscaling/v2/horizontalpodautoscalers"),
                "object.spec.maxReplicas <= 5 && object.spec.metrics.size() == 1 && request.kind.version == `v2`");

        assertDenied(422, "denied", autoscaler("v2", 500, ""));
        assertDenied(422, "denied", autoscaler("v1", 500, ""));
        assertEquals(201, autoscaler("v1", 5, "").status());
        api.patch(POLICIES + "/p", "{'spec': {'matchConstraints': {'matchPolicy': 'Exact'}}}");
        api.registry.catchUp();
        assertEquals(201, autoscaler("v1", 500, "").status());
    }

    @Test
    void mutationOfAnEquivalentVersionIsConvertedBack() throws Exception {
        mutate(
                rule("CREATE", "autoscaling/v1/horizontalpodautoscalers"),
                "Object{spec: Object.spec{targetCPUUtilizationPercentage: 42}}");

        var created =
                autoscaler(
                        "v2", 5, ", 'behavior': {'scaleDown': {'stabilizationWindowSeconds': 7}}");

        assertEquals("autoscaling/v2", created.text("/apiVersion"), created::body);
        assertEquals("42", created.text("/spec/metrics/0/resource/target/averageUtilization"));
        assertEquals("7", created.text("/spec/behavior/scaleDown/stabilizationWindowSeconds"));
        assertEquals(0, created.json().at("/metadata/annotations").size(), created::body);
    }

    @Test
    void eventsOfBothGroupsAreEquivalent() throws Exception {
        require(
                "p",
                rule("CREATE", "events.k8s.io/v1/events"),
                "object.note == `ok` && request.resource.group == `events.k8s.io` && request.requestResource.group == ``");
        String event =
                "{'metadata': {'name': 'e'}, 'involvedObject': {'namespace': 'default'}, 'message': 'ok'}";

        assertDenied(422, "denied", api.post(DEFAULT + "events", event.replace("ok", "bad")));
        api.create(DEFAULT + "events", event);
    }

    @Test
    void policiesGuardWebhookConfigurationsButNotThemselves() throws Exception {
        require("p", rule("*", "admissionregistration.k8s.io/v1/*"), "false");

        assertDenied(422, "denied", api.post(REGISTRATION + "mutatingwebhookconfigurations", MAP));
        assertDenied(
                422, "denied", api.post(REGISTRATION + "validatingwebhookconfigurations", MAP));
        assertEquals(200, api.registry.call("DELETE", BINDINGS + "/p", "").status());
    }

    @Test
    void legacyBindingIsAResourceOfItsOwn() throws Exception {
        api.createDefaultAccount();
        api.create(DEFAULT + "pods", pod("p", ""));
        require("pods", rule("*", "/v1/pods"), "false");
        require("bindings", rule("CREATE", "/v1/bindings"), "object.target.name == `good`");
        String binding = "{'metadata': {'name': 'p'}, 'target': {'kind': 'Node', 'name': 'good'}}";

        var denied = api.post(DEFAULT + "bindings", binding.replace("good", "bad"));

        assertDenied(422, "with binding 'bindings' denied request: denied", denied);
        api.create(DEFAULT + "bindings", binding);
        assertEquals("good", api.registry.get(DEFAULT + "pods/p").text("/spec/nodeName"));
    }

    @Test
    void tokenRequestIsValidatedWithItsDefaults() throws Exception {
        api.createDefaultAccount();
        require(
                "p",
                rule("CREATE", "/v1/serviceaccounts/token"),
                "object.spec.expirationSeconds <= 3600 && object.spec.audiences.size() > 0");
        String token = DEFAULT + "serviceaccounts/default/token";

        assertDenied(422, "denied", api.post(token, "{'spec': {'expirationSeconds': 7200}}"));
        api.create(token, "{}");
    }

    @Test
    void scaleIsMutatedByItsOwnSchema() throws Exception {
        api.create(
                DEFAULT + "replicationcontrollers",
                """
                {'metadata': {'name': 'r'}, 'spec': {'template': {'metadata': {'labels': {'a': 'b'}},
                 'spec': {'containers': [{'name': 'c', 'image': 'i'}]}}}}\
                """);
        mutate(
                rule("UPDATE", "/v1/replicationcontrollers/scale"),
                "Object{spec: Object.spec{replicas: 3}}");

        var scaled =
                api.patch(DEFAULT + "replicationcontrollers/r/scale", "{'spec': {'replicas': 9}}");

        assertEquals("3", scaled.text("/spec/replicas"), scaled::body);

        require(
                "p",
                rule("UPDATE", "/v1/replicationcontrollers/scale"),
                "object.status.selector == `a=b`");
        var applied =
                api.registry.call(
                        "PATCH",
                        DEFAULT + "replicationcontrollers/r/scale?fieldManager=m&force=true",
                        HttpHeaders.of("Content-Type", "application/apply-patch+yaml"),
                        json(
                                "{'apiVersion': 'autoscaling/v1', 'kind': 'Scale', 'metadata': {'name': 'r'}, 'spec': {'replicas': 9}}"));
        assertEquals("3", applied.text("/spec/replicas"), applied::body);
    }

    @Test
    void patchHasTheOptionsOfItsOperation() throws Exception {
        require(
                "p",
                rule("*", "/v1/configmaps"),
                "request.options.kind.upperAscii() == request.operation + `OPTIONS`");
        var apply = HttpHeaders.of("Content-Type", "application/apply-patch+yaml");
        String map = json("{'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'name': 'a'}}");

        var created = api.registry.call("PATCH", MAPS + "/a?fieldManager=m", apply, map);
        var patched = api.patch(MAPS + "/a", "{'data': {'k': 'v'}}");

        assertEquals(201, created.status(), created::body);
        assertEquals(200, patched.status(), patched::body);
    }

    @Test
    void misconfigurationDeniesEvenUnderWarn() throws Exception {
        api.create(
                POLICIES,
                policy(
                        "p",
                        ON_MAPS,
                        validation("true")
                                + ", 'paramKind': {'apiVersion': 'v1', 'kind': 'Secret'}"));
        api.create(
                BINDINGS,
                binding(
                        "p",
                        ", 'validationActions': ['Warn'], 'paramRef': {'name': 's', 'parameterNotFoundAction': 'Deny'}"));

        assertDenied(422, "with `Deny` parameterNotFoundAction", api.post(MAPS, MAP));
        api.patch(
                POLICIES + "/p",
                "{'spec': {'paramKind': {'apiVersion': 'x.io/v1', 'kind': 'None'}}}");
        api.registry.catchUp();
        assertDenied(
                422,
                "Policy 'p' denied request: failed to configure policy: failed to find resource referenced by paramKind: 'x.io/v1, Kind=None'",
                api.post(MAPS, MAP));
    }

    @Test
    void auditActionAndAnnotationsReachTheAuditEvent(@TempDir Path directory) throws Exception {
        api.create(
                POLICIES,
                policy(
                        "p",
                        ON_MAPS,
                        """
                        'validations': [{'expression': 'true'}, {'expression': 'false', 'message': 'no'}],
                        'auditAnnotations': [{'key': 'name', 'valueExpression': 'string(object.metadata.name)'},
                                             {'key': 'none', 'valueExpression': 'null'}]\
                        """));
        api.create(BINDINGS, binding("p", ", 'validationActions': ['Audit']"));

        assertEquals(
                Map.of(
                        "p/name",
                        "a",
                        "validation.policy.admission.k8s.io/validation_failure",
                        json(
                                "[{'message':'no','policy':'p','binding':'p','expressionIndex':1,'validationActions':['Audit']}]")),
                api.annotationsOf("Metadata", directory, MAPS, MAP));
    }

    @Test
    void auditAnnotationThatFailsDeniesTheRequest() throws Exception {
        api.create(
                POLICIES,
                policy(
                        "p",
                        ON_MAPS,
                        "'auditAnnotations': [{'key': 'k', 'valueExpression': 'string(object.data.k)'}]"));
        api.create(BINDINGS, binding("p", ", 'validationActions': ['Audit']"));

        assertDenied(422, "no such key: data", api.post(MAPS, MAP));
    }

    private TestRegistry.Answer asAlice(String target, String body) throws InterruptedException {
        return api.registry.call(
                "POST", target, HttpHeaders.of("Authorization", "Bearer alice"), json(body));
    }

    @Test
    void authorMustBeAbleToReadTheParameters() throws Exception {
        String rbac = "/apis/rbac.authorization.k8s.io/v1/";
        api.create(
                rbac + "clusterroles",
                """
                {'metadata': {'name': 'author'}, 'rules': [
                  {'apiGroups': ['admissionregistration.k8s.io'], 'resources': ['*'], 'verbs': ['*']},
                  {'apiGroups': [''], 'resources': ['configmaps'], 'verbs': ['get']}]}\
                """);
        api.create(
                rbac + "clusterrolebindings",
                """
                {'metadata': {'name': 'author'}, 'subjects': [{'kind': 'User', 'name': 'alice'}],
                 'roleRef': {'kind': 'ClusterRole', 'name': 'author'}}\
                """);
        String onKind = validation("true") + ", 'paramKind': {'apiVersion': 'v1', 'kind': '%s'}";
        String reference =
                ", 'validationActions': ['Deny'], 'paramRef': {%s, 'parameterNotFoundAction': 'Allow'}";
        String named = reference.formatted("'name': 'x'");

        assertDenied(
                422,
                "paramKind (kind=Secret, apiVersion=v1)",
                asAlice(POLICIES, policy("s", ON_MAPS, onKind.formatted("Secret"))));
        assertDenied(
                422,
                "for all groups, versions and resources",
                asAlice(BINDINGS, binding("s", named)));
        api.create(POLICIES, policy("s", ON_MAPS, onKind.formatted("Secret")));
        assertDenied(
                422,
                "\"get\" permission on the object referenced by paramRef",
                asAlice(BINDINGS, binding("s", named)));

        assertEquals(
                201,
                asAlice(POLICIES, policy("c", ON_MAPS, onKind.formatted("ConfigMap"))).status());
        assertDenied(
                422,
                "\"list\" permission on the object referenced by paramRef",
                asAlice(BINDINGS, binding("c", reference.formatted("'selector': {}"))));
        assertEquals(201, asAlice(BINDINGS, binding("c", named)).status());
    }
}
