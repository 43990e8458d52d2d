package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.registry.TestRegistry.Answer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The Node authorizer and NodeRestriction together, as node n1 meets them. */
final class NodeAccessTest {
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final Map<String, String> UIDS = new TreeMap<>();
    private static TestRegistry server;

    @BeforeAll
    static void open() throws IOException, InterruptedException {
        server = TestRegistry.withBootstrapRoles();
        for (String line : lines("node-access-objects.txt")) {
            String[] parts = line.split(" ", 2);
            var created = create(parts[0], parts[1]);
            UIDS.put(created.text("/metadata/name"), created.text("/metadata/uid"));
        }
    }

    @AfterAll
    static void close() {
        server.close();
    }

    private static List<String> lines(String file) throws IOException {
        try (var in = NodeAccessTest.class.getResourceAsStream(file)) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    static List<String> requests() throws IOException {
        return lines("node-access.txt");
    }

    private static String expanded(String text) {
        String result = text.replace('\'', '"').replaceFirst("^~", "/api/v1/namespaces/default");
        for (var uid : UIDS.entrySet()) {
            result = result.replace("<" + uid.getKey() + ">", uid.getValue());
        }
        return result.replace("$CONTAINERS", "\"containers\":[{\"name\":\"c\",\"image\":\"i\"}]")
                .replace(
                        "$MIRROR",
                        "\"name\":\"m\",\"annotations\":{\"kubernetes.io/config.mirror\":\"x\"}")
                .replace("$NODE", "\"apiVersion\":\"v1\",\"kind\":\"Node\",\"name\":\"n1\"")
                .replace(
                        "$OWNER",
                        "\"ownerReferences\":[{\"apiVersion\":\"v1\",\"kind\":\"Node\",\"name\":\"n1\",\"controller\":true,\"uid\":\""
                                + UIDS.get("n1")
                                + "\"}]")
                .replace(
                        "$OWN_POD",
                        "\"boundObjectRef\":{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"name\":\"own\",\"uid\":\""
                                + UIDS.get("own")
                                + "\"}");
    }

    private static Answer create(String path, String body) throws InterruptedException {
        var created = server.call("POST", expanded(path), expanded(body));
        assertEquals(201, created.status(), created.body());
        return created;
    }

    private static Answer asNode(String method, String target, String body)
            throws InterruptedException {
        var headers =
                HttpHeaders.of("Impersonate-User", "system:node:n1")
                        .and("Impersonate-Group", "system:nodes")
                        .and(
                                "Content-Type",
                                method.equals("PATCH")
                                        ? "application/merge-patch+json"
                                        : "application/json");
        return server.call(method, expanded(target), headers, expanded(body));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void nodeGetsKubernetesResult(String line) throws InterruptedException {
        String[] sides = line.split(" +=> ", 2);
        String[] request = (sides[0] + " ").split(" ", 3);
        String dryRun =
                request[0].equals("GET")
                        ? ""
                        : (request[1].contains("?") ? "&" : "?") + "dryRun=All";

        var answer = asNode(request[0], request[1] + dryRun, request[2].strip());

        assertEquals(sides[1].substring(0, 3), Integer.toString(answer.status()), answer.body());
        assertTrue(answer.text("/message").contains(sides[1].substring(3).strip()), answer.body());
    }

    @Test
    void accessBeginsWithTheBindingAndEndsWithThePod() throws InterruptedException {
        create("~/secrets", "{'metadata':{'name':'late'}}");
        create(
                PODS,
                "{'metadata':{'name':'late'},'spec':{$CONTAINERS,'imagePullSecrets':[{'name':'late'}]}}");
        assertEquals(403, asNode("GET", "~/secrets/late", "").status());

        create(PODS + "/late/binding", "{'metadata':{'name':'late'},'target':{'name':'n1'}}");
        assertEquals(200, asNode("GET", "~/secrets/late", "").status());

        assertEquals(200, server.call("DELETE", PODS + "/late?gracePeriodSeconds=0", "").status());
        assertEquals(200, server.get(PODS).status());
        assertEquals(403, asNode("GET", "~/secrets/late", "").status());
    }

    @Test
    void ephemeralContainerAddsItsSecret() throws InterruptedException {
        create("~/secrets", "{'metadata':{'name':'debug'}}");
        assertEquals(403, asNode("GET", "~/secrets/debug", "").status());

        String patch =
                "{'spec':{'ephemeralContainers':[{'name':'d','image':'i','envFrom':[{'secretRef':{'name':'debug'}}]}]}}";
        assertEquals(
                200,
                server.patch("merge", PODS + "/own/ephemeralcontainers", expanded(patch)).status());

        assertEquals(200, asNode("GET", "~/secrets/debug", "").status());
    }

    @Test
    void accessReviewsPassOnSelectors() throws InterruptedException {
        assertTrue(mayListPods("{'rawSelector':'spec.nodeName=n1'}"));
        assertTrue(
                mayListPods(
                        "{'requirements':[{'key':'spec.nodeName','operator':'In','values':['n1']}]}"));
        assertFalse(
                mayListPods(
                        "{'requirements':[{'key':'spec.nodeName','operator':'In','values':['n1','n2']}]}"));
        assertFalse(mayListPods("{'rawSelector':'spec.nodeName=n2'}"));
    }

    private static boolean mayListPods(String selector) throws InterruptedException {
        String review =
                "{'spec':{'resourceAttributes':{'verb':'list','resource':'pods','fieldSelector':"
                        + selector
                        + "}}}";
        return asNode("POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)
                .json()
                .at("/status/allowed")
                .asBoolean();
    }

    @Test
    void rulesReviewOfANodeIsIncomplete() throws InterruptedException {
        var review =
                asNode(
                        "POST",
                        "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews",
                        "{'spec':{'namespace':'default'}}");

        assertEquals("true", review.text("/status/incomplete"));
        assertEquals(
                "node authorizer does not support user rule resolution",
                review.text("/status/evaluationError"));
    }

    @Test
    void policiesAskTheNodeAuthorizerWithSelectors() throws InterruptedException {
        String base = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
        create(
                base + "ies",
                """
                {'metadata':{'name':'lists'},'spec':{'matchConstraints':{'resourceRules':[{'apiGroups':[''],
                 'apiVersions':['v1'],'operations':['CREATE'],'resources':['events']}]},'validations':[{'expression':
                 'authorizer.group(\\'\\').resource(\\'pods\\').fieldSelector(object.message).check(\\'list\\').allowed()'}]}}\
                """);
        create(
                base + "ybindings",
                "{'metadata':{'name':'lists'},'spec':{'policyName':'lists','validationActions':['Deny']}}");
        assertEquals(200, server.get(PODS).status());
        String event =
                "{'metadata':{'name':'e'},'involvedObject':{'namespace':'default'},'message':'spec.nodeName=%s'}";

        assertEquals(201, asNode("POST", "~/events?dryRun=All", event.formatted("n1")).status());
        assertEquals(422, asNode("POST", "~/events?dryRun=All", event.formatted("n2")).status());
    }
}
