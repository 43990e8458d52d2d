package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.HttpHeaders;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * What was done between the requests of a recording without being written down as a request; the
 * recording's comments say it, or the answers after it.
 */
final class UnshownSteps {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/%s/configmaps";
    private static final String REGISTERED = "/apis/admissionregistration.k8s.io/v1/";

    private final String topic;
    private final Placeholders placeholders;

    UnshownSteps(String topic, Placeholders placeholders) {
        this.topic = topic;
        this.placeholders = placeholders;
    }

    /** Does what was done before a request; answers the registry to go on with. */
    TestRegistry before(String title, TestRegistry registry) throws Exception {
        switch (topic + " " + title) {
            case "lists 0.3" -> {
                // Its version is <rv1>, the oldest in the lists.
                String early = create(registry, "t-list", "early");
                placeholders.learn("rv1", early);
                // 8.2 shows that it has one digit, 27.4 that the namespace was empty then.
                placeholders.learn("rv10", "5");
            }
            case "admission 8.1", "validation 32.1" -> deleteDefaultPriorities(registry);
            case "deletion 3.1", "deletion 4.1" ->
                    dropFinalizers(registry, CONFIG_MAPS.formatted("t-del") + "/c");
            case "deletion 7.1", "deletion 8.1" ->
                    dropFinalizers(registry, "/apis/apps/v1/namespaces/t-del/deployments/d");
            case "authn-authz 9.1" -> createRoleOfDistribution(registry);
            case "negotiation-and-errors 0.1" -> createDefinitions(registry);
            case "subresources 9.11" -> deleteSecondBudget(registry);
            case "preconditions 19.2" -> patchAtOnce(registry);
            case "server-side-apply 44.2" -> patchByThirteen(registry);
            case "with-controllers 3.2" ->
                    Awaitility.await()
                            .atMost(Duration.ofMinutes(1))
                            .until(() ->
                                    registry.get(
                                                            CONFIG_MAPS.formatted("t-kcm2")
                                                                    + "/kube-root-ca.crt")
                                                    .status()
                                            == 200);
            case "with-controllers 4.1" -> createOwners(registry, "tba");
            case "with-controllers 5.1" -> createOwners(registry, "tfo");
            case "with-controllers 6.1" -> createOwners(registry, "tor");
            case "with-controllers 8.1" -> {
                learnOwner(registry, "o1", "uid13");
                learnOwner(registry, "o2", "uid14");
            }
            case "with-controllers 9.2" ->
                    placeholders.learn(
                            "uid16",
                            registry.get("/api/v1/namespaces/default/configmaps/far")
                                    .text("/metadata/uid"));
            case "workload-controllers 2.1" -> runPods(registry, "a=b");
            case "workload-controllers 5.4" -> finishPods(registry, "job-name=j");
            case "admission-policy 3.6" ->
                    delete(registry, CONFIG_MAPS.formatted("t-vap") + "/limits");
            case "admission-policy 8.1" ->
                    delete(registry, REGISTERED + "validatingadmissionpolicybindings/t-all");
            case "webhooks-and-apiservices 2.1", "webhooks-and-apiservices 5.1" ->
                    delete(registry, REGISTERED + "validatingwebhookconfigurations/t-v");
            case "webhooks-and-apiservices 4.1" -> {
                delete(registry, REGISTERED + "validatingwebhookconfigurations/t-v");
                delete(registry, REGISTERED + "mutatingwebhookconfigurations/t-m");
            }
            // Owners of one kind stand in the order of their times.
            case "admission 14.8", "crd 24.2" -> registry.passSecond();
            case "expired 3.1" -> {
                registry.store().compact(registry.store().currentRevision());
            }
            case "expired 4.1" -> {
                return registry.restarted();
            }
            default -> {
                // Nothing was done.
            }
        }
        return registry;
    }

    /** The recorded server's distribution lets everybody read what others need to check tokens. */
    private static void createRoleOfDistribution(TestRegistry registry)
            throws InterruptedException {
        String name = "system:distribution:public-info-viewer";
        String rbac = "/apis/rbac.authorization.k8s.io/v1/";
        String _ =
                post(
                        registry,
                        rbac + "clusterroles",
                        name,
                        "",
                        """
                        "rules": [{"verbs": ["get"],
                                   "nonResourceURLs": ["/.well-known", "/.well-known/*"]}]
                        """);
        String _ =
                post(
                        registry,
                        rbac + "clusterrolebindings",
                        name,
                        "",
                        """
                        "roleRef": {"apiGroup": "rbac.authorization.k8s.io",
                                    "kind": "ClusterRole", "name": "%s"},
                        "subjects": [{"apiGroup": "rbac.authorization.k8s.io",
                                      "kind": "Group", "name": "system:authenticated"}]
                        """
                                .formatted(name));
    }

    /** The recorded server still had the groups of the topic crd. */
    private static void createDefinitions(TestRegistry registry) throws InterruptedException {
        createDefinition(registry, "m.example.com", "v1", "v1beta1", "v2");
        createDefinition(registry, "t.example.com", "v1");
        createDefinition(registry, "x.k8s.io", "v1");
        // The last that the server writes on its own; the versions of lists tell of each write.
        for (String version : List.of("v2.m.example.com", "v1.t.example.com", "v1.x.k8s.io")) {
            String service = "/apis/apiregistration.k8s.io/v1/apiservices/" + version;
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> registry.get(service).status() == 200);
        }
    }

    private static void createDefinition(TestRegistry registry, String group, String... versions)
            throws InterruptedException {
        var served = new ArrayList<String>();
        for (String version : versions) {
            served.add(
                    """
                    {"name": "%s", "served": true, "storage": %s,
                     "schema": {"openAPIV3Schema": {"type": "object"}}}
                    """
                            .formatted(version, served.isEmpty()));
        }
        String _ =
                post(
                        registry,
                        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                        "things." + group,
                        ", \"annotations\": {\"api-approved.kubernetes.io\": \"unapproved, a test\"}",
                        """
                        "spec": {"group": "%s", "scope": "Cluster",
                                 "names": {"plural": "things", "kind": "Thing"},
                                 "versions": [%s]}
                        """
                                .formatted(group, String.join(", ", served)));
    }

    /** A Deployment, its ReplicaSet and its pod, whose owners wait for them. */
    private static void createOwners(TestRegistry registry, String name)
            throws InterruptedException {
        String apps = "/apis/apps/v1/namespaces/t-gc/";
        String pod =
                """
                {"metadata": {"labels": {"a": "b"}},
                 "spec": {"containers": [{"name": "c", "image": "i"}]}}
                """;
        String spec =
                "\"spec\": {\"replicas\": 1, \"selector\": {\"matchLabels\": {\"a\": \"b\"}}, \"template\": "
                        + pod
                        + "}";
        String owner = post(registry, apps + "deployments", name, "", spec);
        String set =
                post(
                        registry,
                        apps + "replicasets",
                        name + "-rs",
                        owner("Deployment", name, owner),
                        spec);
        String _ =
                post(
                        registry,
                        "/api/v1/namespaces/t-gc/pods",
                        name + "-pod",
                        owner("ReplicaSet", name + "-rs", set),
                        "\"spec\": {\"containers\": [{\"name\": \"c\", \"image\": \"i\"}]}");
    }

    private static String owner(String kind, String name, String uid) {
        return ", \"ownerReferences\": [{\"apiVersion\": \"apps/v1\", \"kind\": \"%s\", \"name\": \"%s\", \"uid\": \"%s\", \"blockOwnerDeletion\": true}]"
                .formatted(kind, name, uid);
    }

    /** Creates an object and answers its uid. */
    private static String post(
            TestRegistry registry, String collection, String name, String metadata, String spec)
            throws InterruptedException {
        String body = "{\"metadata\": {\"name\": \"" + name + "\"" + metadata + "}, " + spec + "}";
        var answer = registry.call("POST", collection, body);
        assertEquals(201, answer.status(), answer::body);
        return answer.text("/metadata/uid");
    }

    private void learnOwner(TestRegistry registry, String name, String placeholder)
            throws InterruptedException {
        create(registry, "t-gc", name);
        placeholders.learn(
                placeholder,
                registry.get(CONFIG_MAPS.formatted("t-gc") + "/" + name).text("/metadata/uid"));
    }

    /** On a node that is not there. */
    private static void runPods(TestRegistry registry, String selector)
            throws InterruptedException {
        String pods = "/api/v1/namespaces/t-wl/pods";
        for (var pod : registry.get(pods + "?labelSelector=" + selector).json().path("items")) {
            String name = pod.at("/metadata/name").asString();
            String target = pods + "/" + name;
            var bound =
                    registry.call(
                            "POST",
                            target + "/binding",
                            "{\"metadata\": {\"name\": \"%s\"}, \"target\": {\"name\": \"n1\"}}"
                                    .formatted(name));
            assertEquals(201, bound.status(), bound::body);
            patchStatus(
                    registry,
                    target,
                    """
                    {"phase": "Running", "podIP": "10.1.0.9", "podIPs": [{"ip": "10.1.0.9"}],
                     "conditions": [{"type": "Ready", "status": "True"}]}
                    """);
        }
    }

    private static void finishPods(TestRegistry registry, String selector)
            throws InterruptedException {
        String pods = "/api/v1/namespaces/t-wl/pods";
        for (var pod : registry.get(pods + "?labelSelector=" + selector).json().path("items")) {
            patchStatus(
                    registry,
                    pods + "/" + pod.at("/metadata/name").asString(),
                    "{\"phase\": \"Succeeded\"}");
        }
    }

    private static void patchStatus(TestRegistry registry, String pod, String status)
            throws InterruptedException {
        var answer = registry.patch("merge", pod + "/status", "{\"status\": " + status + "}");
        assertEquals(200, answer.status(), answer::body);
    }

    /** The target as it was sent: one token was spoilt by a character too much. */
    String sent(String title, String target) {
        return (topic + " " + title).equals("lists 8.2") ? target + "x" : target;
    }

    private static String create(TestRegistry registry, String namespace, String name)
            throws InterruptedException {
        var answer =
                registry.call(
                        "POST",
                        CONFIG_MAPS.formatted(namespace),
                        """
                        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "%s"},
                         "data": {"k": "v"}}
                        """
                                .formatted(name));
        assertEquals(201, answer.status(), answer::body);
        return answer.text("/metadata/resourceVersion");
    }

    /** Pods that name no class have the priority zero afterwards. */
    private static void deleteDefaultPriorities(TestRegistry registry) throws InterruptedException {
        String classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
        for (var one : registry.get(classes).json().path("items")) {
            if (one.path("globalDefault").asBoolean(false)) {
                String name = one.at("/metadata/name").asString();
                delete(registry, classes + "/" + name);
            }
        }
    }

    /** What is being deleted is gone then. */
    private static void dropFinalizers(TestRegistry registry, String target)
            throws InterruptedException {
        var answer = registry.patch("merge", target, "{\"metadata\": {\"finalizers\": null}}");
        assertEquals(200, answer.status(), answer::body);
    }

    /** Or else Kubernetes would have refused again to evict a pod of two budgets. */
    private static void deleteSecondBudget(TestRegistry registry) throws InterruptedException {
        String budgets = "/apis/policy/v1/namespaces/t-sub/poddisruptionbudgets/";
        delete(registry, budgets + "pdb2");
    }

    private static void delete(TestRegistry registry, String target) throws InterruptedException {
        var answer = registry.call("DELETE", target, "");
        assertEquals(200, answer.status(), answer::body);
    }

    private static void patchAtOnce(TestRegistry registry) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var patches = new ArrayList<Future<?>>();
            for (int i = 0; i < 10; i++) {
                String body = "{\"data\": {\"k" + i + "\": \"1\"}}";
                patches.add(threads.submit(() -> patch(registry, "t-pre", "r", "", body)));
            }
            for (var patch : patches) {
                patch.get();
            }
        }
    }

    private static void patchByThirteen(TestRegistry registry) throws InterruptedException {
        for (int i = 0; i < 13; i++) {
            String two = (i < 10 ? "0" : "") + i;
            patch(
                    registry,
                    "t-ssa",
                    "anc",
                    "?fieldManager=u" + two,
                    "{\"data\": {\"k" + two + "\": \"1\"}}");
        }
    }

    private static Void patch(
            TestRegistry registry, String namespace, String name, String query, String body)
            throws InterruptedException {
        var answer =
                registry.call(
                        "PATCH",
                        CONFIG_MAPS.formatted(namespace) + "/" + name + query,
                        HttpHeaders.of("Content-Type", "application/merge-patch+json"),
                        body);
        assertEquals(200, answer.status(), answer::body);
        return null;
    }
}
