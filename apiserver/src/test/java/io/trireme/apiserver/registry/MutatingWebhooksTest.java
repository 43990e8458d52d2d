package io.trireme.apiserver.registry;

import static io.trireme.apiserver.registry.AdmissionFixture.DEFAULT;
import static io.trireme.apiserver.registry.AdmissionFixture.REGISTRATION;
import static io.trireme.apiserver.registry.AdmissionFixture.assertDenied;
import static io.trireme.apiserver.registry.AdmissionFixture.json;
import static io.trireme.apiserver.registry.AdmissionFixture.pod;
import static io.trireme.apiserver.registry.AdmissionFixture.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Patches and reinvocation of mutating webhooks, over real TLS on loopback. */
final class MutatingWebhooksTest {
    private static final String MAPS = DEFAULT + "configmaps";
    private static final String PODS = DEFAULT + "pods";
    private static final String MAP = "{'metadata': {'name': 'a'}}";
    private static final String IF_NEEDED = ", 'reinvocationPolicy': 'IfNeeded'";

    private final AdmissionFixture api = new AdmissionFixture();
    private final List<WebhookDouble> webhooks = new ArrayList<>();
    private volatile boolean allowed = true;

    @AfterEach
    void close() {
        api.close();
        webhooks.forEach(WebhookDouble::close);
    }

    /** Registers a webhook that always returns one patch. They run in the order of registration. */
    private WebhookDouble register(String rule, String patch, String more)
            throws InterruptedException {
        var webhook =
                new WebhookDouble(review -> {
                    var uid = review.remove("request").get("uid");
                    review.putObject("response")
                            .set("uid", uid)
                            .put("allowed", allowed)
                            .put("patchType", "JSONPatch")
                            .put(
                                    "patch",
                                    Base64.getEncoder().encodeToString(json(patch).getBytes(UTF_8)))
                            .putObject("auditAnnotations")
                            .put("note", "seen");
                    return review;
                });
        webhooks.add(webhook);
        api.create(
                REGISTRATION + "mutatingwebhookconfigurations",
                """
                {'metadata': {'name': 'w%d'}, 'webhooks': [{'name': 'w.example.com', 'clientConfig': %s,
                 'timeoutSeconds': 30, 'sideEffects': 'None', 'admissionReviewVersions': ['v1'],
                 'rules': [%s] %s}]}\
                """
                        .formatted(webhooks.size(), webhook.byUrl("/"), rule, more));
        return webhook;
    }

    private static String add(String path, String value) {
        return "[{'op': 'add', 'path': '%s', 'value': %s}]".formatted(path, value);
    }

    @Test
    void deleteAcceptsOnlyEmptyPatches() throws Exception {
        register(rule("*", "/v1/configmaps"), "[]", "");
        register(rule("*", "/v1/configmaps"), "null", "");
        api.create(MAPS, MAP);

        assertEquals(200, api.registry.call("DELETE", MAPS + "/a", "").status());

        api.create(MAPS, MAP);
        register(
                rule("DELETE", "/v1/configmaps"),
                add("/data", "{}"),
                ", 'failurePolicy': 'Ignore'");
        assertDenied(
                500,
                "attempted to modify the object, which is not supported for this operation",
                api.registry.call("DELETE", MAPS + "/a", ""));
    }

    @Test
    void patchOfATokenRequestLimitsTheToken() throws Exception {
        api.createDefaultAccount();
        register(
                rule("CREATE", "/v1/serviceaccounts/token"),
                add("/spec/expirationSeconds", "600"),
                "");

        var token =
                api.create(
                        DEFAULT + "serviceaccounts/default/token",
                        "{'spec': {'expirationSeconds': 31536000}}");

        assertEquals("600", token.text("/spec/expirationSeconds"));
        assertEquals(
                TestRegistry.NOW.plusSeconds(600).toString(),
                token.text("/status/expirationTimestamp"));
    }

    @Test
    void webhookIsReinvokedOnlyAfterAChangeByAnother() throws Exception {
        api.createDefaultAccount();
        String onPods = rule("CREATE", "/v1/pods");
        String pod = pod("p", "").replace("'image'", "'args': ['a'], 'image'");
        register(onPods, add("/spec/containers/0/args/-", "'x'"), IF_NEEDED);

        assertEquals(
                json("['a','x']"),
                api.create(PODS + "?dryRun=All", pod)
                        .json()
                        .at("/spec/containers/0/args")
                        .toString());

        register(onPods, add("/spec/containers/0/args/-", "'y'"), "");
        assertEquals(
                json("['a','x','y','x']"),
                api.create(PODS, pod).json().at("/spec/containers/0/args").toString());
    }

    @Test
    void webhookIsReinvokedAfterAChangeByABuiltInPlugin() throws Exception {
        api.createDefaultAccount();
        var webhook =
                register(rule("CREATE", "/v1/pods"), add("/spec/tolerations", "[]"), IF_NEEDED);

        api.create(PODS, pod("p", ""));

        assertEquals(2, webhook.reviews.size());
    }

    @Test
    void limitsAreCheckedAfterMutation() throws Exception {
        api.createDefaultAccount();
        api.create(
                DEFAULT + "limitranges",
                "{'metadata': {'name': 'l'}, 'spec': {'limits': [{'type': 'Pod', 'max': {'cpu': '1'}}]}}");
        register(
                rule("CREATE", "/v1/pods"),
                add("/spec/containers/0/resources/limits", "{'cpu': '1'}"),
                "");

        assertEquals(
                "1",
                api.create(PODS, pod("p", "")).text("/spec/containers/0/resources/limits/cpu"));
    }

    @Test
    void webhookMayNameAnObjectThatHasOnlyAPrefix() throws Exception {
        register(rule("CREATE", "/v1/configmaps"), add("/metadata/name", "'chosen'"), "");

        assertEquals(
                "chosen",
                api.create(MAPS, "{'metadata': {'generateName': 'a-'}}").text("/metadata/name"));
    }

    @Test
    void patchOfExecOptionsTakesEffect() throws Exception {
        api.createDefaultAccount();
        api.create(PODS, pod("p", ""));
        register(rule("CONNECT", "/v1/pods/exec"), add("/container", "'other'"), "");

        assertDenied(
                400,
                "container other is not valid for pod p",
                api.post(PODS + "/p/exec?command=ls&stdout=1&container=c", ""));
    }

    @Test
    void undecodablePatchFailsOpenUnlessTheRequestIsDenied(@TempDir Path directory)
            throws Exception {
        register(rule("CREATE", "/v1/configmaps"), "no patch", ", 'failurePolicy': 'Ignore'");

        var annotations = api.annotationsOf("Metadata", directory, MAPS + "?dryRun=All", MAP);
        allowed = false;

        assertEquals(
                "w.example.com",
                annotations.get("failed-open.mutation.webhook.admission.k8s.io/round_0_index_0"));
        assertDenied(400, "denied the request without explanation", api.post(MAPS, MAP));
    }

    @Test
    void auditEventHasThePatchOnlyIfItHasBodies(@TempDir Path directory) throws Exception {
        register(rule("CREATE", "/v1/configmaps"), add("/data", "{'k': 'v'}"), "");
        String identity = "{'configuration':'w1','webhook':'w.example.com',";

        assertEquals(
                Map.of(
                        "w.example.com/note",
                        "seen",
                        "mutation.webhook.admission.k8s.io/round_0_index_0",
                        json(identity + "'mutated':true}")),
                api.annotationsOf("Metadata", directory, MAPS + "?dryRun=All", MAP));
        assertEquals(
                json(
                        identity
                                + "'patch':[{'op':'add','path':'/data','value':{'k':'v'}}],'patchType':'JSONPatch'}"),
                api.annotationsOf("Request", directory, MAPS, MAP)
                        .get("patch.webhook.admission.k8s.io/round_0_index_0"));
    }
}
