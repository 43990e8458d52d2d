package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code trireme history} and {@code trireme undelete} against a server with its controllers. */
final class UndeleteIT {
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";
    private static final String CONTAINERS = "containers: [{name: c, image: i}]";

    @TempDir private static Path directory;
    @AutoClose private static TestCluster kubernetes;
    private static HttpTransport transport;

    @BeforeAll
    static void open() throws Exception {
        kubernetes = TestCluster.started(directory, 1, "--archive-retention=1h");
        transport = kubernetes.transport();
        eventually(() -> transport.call(ApiCall.get("/trireme/v1/history")).success());
    }

    @Test
    void namespaceComesBackAsItWasBeforeItsDeletionBegan() throws Exception {
        String core = namespace("shop");
        String web = "/apis/apps/v1/namespaces/shop/deployments/web";
        String deployment =
                "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: %d, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {%s}}}}";
        apply(web, deployment.formatted(1, CONTAINERS));
        post(
                core + "/configmaps",
                "{metadata: {name: owned, ownerReferences: [%s]}}"
                        .formatted(reference(web, false)));
        post(core + "/configmaps", "{metadata: {name: earlier}}");
        delete(core + "/configmaps/earlier");
        JsonNode service =
                post(
                        core + "/services",
                        "{metadata: {name: web}, spec: {type: NodePort, selector: {a: b}, ports: [{port: 80}]}}");
        patch(core + "/serviceaccounts/default", "{imagePullSecrets: [{name: registry}]}");
        post(
                core + "/secrets",
                "{metadata: {name: token, annotations: {kubernetes.io/service-account.name: default}}, type: kubernetes.io/service-account-token}");
        eventually(() -> get(core + "/secrets/token").path("data").has("token"));
        JsonNode token = get(core + "/secrets/token").at("/data/token");
        String job = finishedJob("shop");
        JsonNode jobStatus = get(job).at("/status/conditions");
        post(
                core + "/resourcequotas",
                "{metadata: {name: few}, spec: {hard: {count/deployments.apps: '1', secrets: '0'}}}");
        eventually(() -> get(core + "/pods").path("items").size() == 1);
        delete(core);

        String plan = trireme(0, "undelete", "ns", "shop", "--dry-run");
        assertTrue(get(core).isMissingNode());
        trireme(0, "undelete", "namespace/shop", "--yes");

        assertTrue(plan.contains("1 pods: controllers create them again"), plan);
        assertTrue(get(core + "/configmaps/earlier").isMissingNode());
        assertEquals(uid(web), text(core + "/configmaps/owned", "/metadata/ownerReferences/0/uid"));
        assertEquals(service.path("spec"), get(core + "/services/web").path("spec"));
        assertEquals(
                "registry", text(core + "/serviceaccounts/default", "/imagePullSecrets/0/name"));
        assertEquals(jobStatus, get(job).at("/status/conditions"));
        assertEquals("false", text(job, "/spec/suspend"));
        eventually(() -> get(core + "/secrets/token").path("data").has("token"));
        assertNotEquals(token, get(core + "/secrets/token").at("/data/token"));
        assertTrue(trireme(0, "undelete", "ns", "shop").contains("Nothing to do."));
        // The namespace counts as the one that the object left.
        trireme(0, "undelete", "cm", "earlier", "-n", "shop", "--yes");
        // The former field manager meets no conflict.
        apply(web, deployment.formatted(2, CONTAINERS));
        eventually(() -> get(core + "/pods?labelSelector=a").path("items").size() == 2);
        assertEquals(2, get(core + "/pods").path("items").size());
    }

    @Test
    void rolloutsAndCustomStatusComeBackAsTheyWere() throws Exception {
        String core = namespace("ran");
        String apps = "/apis/apps/v1/namespaces/ran";
        String workload =
                "{metadata: {name: %1$s}, spec: {%2$s, selector: {matchLabels: {app: %1$s}}, template: {metadata: {labels: {app: %1$s}}, spec: {containers: [{name: c, image: '%1$s:1'}]}}}}";
        String update = "{spec: {%s template: {spec: {containers: [{name: c, image: '%s:2'}]}}}}";
        post(apps + "/deployments", workload.formatted("web", "replicas: 2"));
        post(
                apps + "/statefulsets",
                workload.formatted(
                        "db",
                        "replicas: 3, podManagementPolicy: Parallel, updateStrategy: {rollingUpdate: {partition: 2}}"));
        eventually(() -> images(core).size() == 5);
        eventually(() -> get(apps + "/statefulsets/db").path("status").has("currentRevision"));
        patch(apps + "/deployments/web", update.formatted("paused: true,", "web"));
        patch(apps + "/statefulsets/db", update.formatted("", "db"));
        var ran = List.of("db:1", "db:1", "db:2", "web:1", "web:1");
        eventually(() -> images(core).equals(ran));
        eventually(
                () -> get(apps + "/statefulsets/db").at("/status/updatedReplicas").asInt(0) == 1);
        JsonNode spec = get(apps + "/statefulsets/db").path("spec");
        post(
                CRDS,
                """
                metadata: {name: payouts.bank.test}
                spec:
                  group: bank.test
                  scope: Namespaced
                  names: {plural: payouts, kind: Payout}
                  versions: [{name: v1, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
                """);
        String payouts = "/apis/bank.test/v1/namespaces/ran/payouts";
        eventually(() -> !get(payouts).isMissingNode());
        post(payouts, "{apiVersion: bank.test/v1, kind: Payout, metadata: {name: march}}");
        patch(payouts + "/march/status", "{status: {phase: Done, observedGeneration: 7}}");
        delete(core);

        String printed = trireme(0, "undelete", "ns", "ran", "--yes");

        eventually(() -> images(core).size() == 5);
        assertEquals(ran, images(core), printed);
        assertEquals(spec, get(apps + "/statefulsets/db").path("spec"));
        assertEquals("Done", text(payouts + "/march", "/status/phase"));
        assertEquals("0", text(payouts + "/march", "/status/observedGeneration"));
        assertFalse(printed.contains("  note "), printed);
    }

    private static List<String> images(String namespace) throws InterruptedException {
        return get(namespace + "/pods")
                .path("items")
                .valueStream()
                .map(pod -> pod.at("/spec/containers/0/image").asString())
                .toList();
    }

    @Test
    void deploymentThatExistsAgainGetsNoEarlierReplicaSet() throws Exception {
        String core = namespace("anew");
        String deployments = "/apis/apps/v1/namespaces/anew/deployments";
        String web =
                "{metadata: {name: web}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: %s}]}}}}";
        post(deployments, web.formatted("old"));
        eventually(() -> images(core).equals(List.of("old")));
        delete(deployments + "/web");
        post(deployments, web.formatted("new"));
        eventually(() -> images(core).equals(List.of("new")));

        String printed = trireme(0, "undelete", "deploy", "web", "-n", "anew", "--yes");

        assertTrue(printed.contains("its workload exists again"), printed);
        assertTrue(printed.contains("Nothing to do."), printed);
    }

    @Test
    void nextTenantOfANameNeitherReadsNorGetsTheEarlierSecrets() throws Exception {
        String core = namespace("reused");
        post(core + "/secrets", "{metadata: {name: earlier}, data: {k: dg==}}");
        delete(core);
        namespace("reused");
        post(core + "/secrets", "{metadata: {name: own}}");
        for (String role : List.of("admin", "trireme:history")) {
            post(
                    RBAC + "/namespaces/reused/rolebindings",
                    "{metadata: {name: '%1$s'}, roleRef: {kind: ClusterRole, name: '%1$s'}, subjects: [{kind: User, name: next}]}"
                            .formatted(role));
        }
        grant("next", "{nonResourceURLs: ['/trireme/v1/history*'], verbs: [get]}");
        var tenant = new ApiClient(transport).impersonating("next");
        String target = "/trireme/v1/history%s?kind=secret&namespace=reused&name=%s";
        eventually(() -> tenant.call(ApiCall.get(target.formatted("", "own"))).success());

        for (String route : List.of("/with-secrets", "/undelete-plan")) {
            assertEquals(
                    404, tenant.call(ApiCall.get(target.formatted(route, "earlier"))).status());
        }
        assertTrue(trireme(1, "undelete", "ns", "reused", "--yes").contains("was created again"));
        trireme(1, "undelete", "secret", "earlier", "-n", "reused", "--yes");
        assertTrue(get(core + "/secrets/earlier").isMissingNode());
        trireme(0, "undelete", "ns", "reused", "--yes", "--allow-recreated-namespace");
        assertEquals("dg==", text(core + "/secrets/earlier", "/data/k"));
    }

    @Test
    void unfinishedJobDoesNotRepeatItsCompletedIndexes() throws Exception {
        String core = namespace("batch");
        String jobs = "/apis/batch/v1/namespaces/batch/jobs";
        post(
                jobs,
                "{metadata: {name: pay}, spec: {completionMode: Indexed, completions: 3, template: {spec: {restartPolicy: Never, %s}}}}"
                        .formatted(CONTAINERS));
        String index = core + "/pods?labelSelector=batch.kubernetes.io/job-completion-index%3D";
        eventually(() -> get(index + 0).path("items").size() == 1);
        patch(
                core + "/pods/" + text(index + 0, "/items/0/metadata/name") + "/status",
                "{status: {phase: Succeeded}}");
        eventually(() -> get(jobs + "/pay").path("status").has("completedIndexes"));
        delete(core);

        String printed = trireme(0, "undelete", "ns", "batch", "--yes");

        assertTrue(printed.contains("keeps its completions: 1"), printed);
        eventually(() -> get(index + 1).path("items").size() == 1);
        assertEquals(0, get(index + 0).path("items").size());
    }

    /** Fails a Job before it has a pod. */
    private static String finishedJob(String namespace) throws Exception {
        String jobs = "/apis/batch/v1/namespaces/" + namespace + "/jobs";
        post(
                jobs,
                "{metadata: {name: once}, spec: {suspend: true, template: {spec: {restartPolicy: Never, %s}}}}"
                        .formatted(CONTAINERS));
        eventually(() -> get(jobs + "/once").path("status").has("conditions"));
        patch(
                jobs + "/once/status",
                "{status: {startTime: '2030-01-01T00:00:00Z', failed: 1, conditions: [{type: FailureTarget, status: 'True'}, {type: Failed, status: 'True'}]}}");
        patch(jobs + "/once", "{spec: {suspend: false}}");
        return jobs + "/once";
    }

    @Test
    void definitionComesBackWithItsObjectsAndARejectedOneOnTheNextRun() throws Exception {
        String core = namespace("zoo");
        post(
                CRDS,
                """
                metadata: {name: parrots.zoo.test}
                spec:
                  group: zoo.test
                  scope: Namespaced
                  names: {plural: parrots, kind: Parrot, shortNames: [pr]}
                  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
                """);
        String parrots = "/apis/zoo.test/v1/namespaces/zoo/parrots";
        eventually(() -> !get(parrots).isMissingNode());
        post(
                parrots,
                "{apiVersion: zoo.test/v1, kind: Parrot, metadata: {name: polly}, status: {words: 3}}");
        String owned =
                "{metadata: {name: made, ownerReferences: ["
                        + reference(parrots + "/polly", true)
                        + "]}, data: {k: dg==}}";
        post(core + "/secrets", owned);
        post(core + "/configmaps", owned);
        delete(CRDS + "/parrots.zoo.test");
        // The garbage collector learns of a new kind only with its next discovery.
        delete(core + "/secrets/made");
        delete(core + "/configmaps/made");
        post(
                core + "/resourcequotas",
                "{metadata: {name: none}, spec: {hard: {count/parrots.zoo.test: '0'}}}");

        assertTrue(trireme(0, "history", "pr", "polly", "-n", "zoo").contains("-  words: 3"));
        eventually(() ->
                trireme(1, "undelete", "crd", "parrots.zoo.test", "--yes", "--timeout=1s")
                        .matches("(?s).*failed +parrots.zoo.test zoo/polly: [^\n]*quota.*"));
        delete(core + "/resourcequotas/none");
        String second = trireme(0, "undelete", "crd", "parrots.zoo.test", "--yes");

        assertTrue(second.contains("finish    secrets zoo/made"), second);
        assertEquals("3", text(parrots + "/polly", "/status/words"));
        assertEquals("dg==", text(core + "/secrets/made", "/data/k"));
        assertEquals(
                uid(parrots + "/polly"),
                text(core + "/secrets/made", "/metadata/ownerReferences/0/uid"));
        assertTrue(get(core + "/configmaps/made").isMissingNode());
    }

    @Test
    void serviceGivesUpOnlyWhatIsTaken() throws Exception {
        String services = namespace("ports") + "/services";
        JsonNode old =
                post(
                                services,
                                "{metadata: {name: a}, spec: {type: LoadBalancer, ports: [{name: a, port: 1}, {name: b, port: 2}]}}")
                        .path("spec");
        eventually(() -> get(services + "/a").at("/status/loadBalancer").has("ingress"));
        patch(services + "/a/status", "{status: {loadBalancer: {ingress: [{ip: 203.0.113.77}]}}}");
        delete(services + "/a");
        post(
                services,
                "{metadata: {name: b}, spec: {type: NodePort, clusterIP: %s, ports: [{port: 1, nodePort: %s}]}}"
                        .formatted(old.path("clusterIP"), old.at("/ports/1/nodePort")));

        String printed = trireme(0, "undelete", "svc", "a", "-n", "ports", "--yes");

        JsonNode now = get(services + "/a").path("spec");
        assertTrue(
                printed.contains("clusterIP " + old.path("clusterIP").asString() + " is not free"),
                printed);
        assertEquals(old.at("/ports/0"), now.at("/ports/0"));
        assertNotEquals(old.at("/ports/1"), now.at("/ports/1"));
        assertEquals("203.0.113.77", text(services + "/a", "/status/loadBalancer/ingress/0/ip"));
    }

    @Test
    void claimGetsTheVolumeThatOutlivedIt() throws Exception {
        String claims = namespace("disk") + "/persistentvolumeclaims";
        String volume = "/api/v1/persistentvolumes/kept";
        post(
                "/api/v1/persistentvolumes",
                "{metadata: {name: kept}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /kept}}}");
        post(
                claims,
                "{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
        eventually(() -> text(claims + "/data", "/status/phase").equals("Bound"));
        delete(claims + "/data");
        eventually(() -> text(volume, "/status/phase").equals("Released"));

        trireme(0, "undelete", "pvc", "data", "-n", "disk", "--yes");

        eventually(() -> text(claims + "/data", "/status/phase").equals("Bound"));
        assertEquals(uid(claims + "/data"), text(volume, "/spec/claimRef/uid"));
    }

    @Test
    void nothingIsOverwrittenOrCreatedWhileItIsBeingDeleted() throws Exception {
        String maps = namespace("twice") + "/configmaps";
        post(maps, "{metadata: {name: a}, data: {k: first}}");
        delete(maps + "/a");
        post(maps, "{metadata: {name: a, finalizers: [test.io/hold]}, data: {k: second}}");

        assertTrue(trireme(0, "undelete", "cm", "a", "-n", "twice", "--yes").contains("exists"));
        send("DELETE", maps + "/a", "application/json", "{}");
        assertTrue(
                trireme(1, "undelete", "cm", "a", "-n", "twice", "--yes", "--timeout=1ms")
                        .contains("[test.io/hold]; nothing was created"));
        patch(maps + "/a", "{metadata: {finalizers: null}}");
        var earlier =
                Pattern.compile("--revision \\d+")
                        .matcher(trireme(2, "undelete", "cm", "a", "-n", "twice"));
        assertTrue(earlier.find());
        trireme(
                0,
                "undelete",
                "cm",
                "a",
                "-n",
                "twice",
                "--yes",
                earlier.group().replace(' ', '='));

        assertEquals("first", text(maps + "/a", "/data/k"));
        assertTrue(
                trireme(1, "undelete", "cm", "never", "--yes")
                        .contains("no deletion of configmaps \"never\""));
        assertTrue(trireme(1, "history", "parakeet", "a").contains("resource type \"parakeet\""));
    }

    @Test
    void namespaceThatIsStillTerminatingComesBackOnceItIsGone() throws Exception {
        String core = namespace("slow");
        post(core + "/configmaps", "{metadata: {name: held, finalizers: [test.io/hold]}}");
        send("DELETE", core, "application/json", "{}");
        var command = new CommandRun();
        var undelete =
                new FutureTask<>(() ->
                        command.run(
                                "undelete",
                                "ns",
                                "slow",
                                "--yes",
                                "--kubeconfig=" + kubernetes.kubeconfig()));

        Thread.startVirtualThread(undelete);
        eventually(() -> command.out.toString().contains("wait      configmaps slow/held"));
        patch(core + "/configmaps/held", "{metadata: {finalizers: null}}");

        assertEquals(0, undelete.get(), () -> command.out.toString() + command.err);
        assertEquals("test.io/hold", text(core + "/configmaps/held", "/metadata/finalizers/0"));
    }

    @Test
    void historyNeedsItsOwnVerbAndHidesSecrets() throws Exception {
        String core = namespace("vault");
        String secret = "{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {k: %s}}";
        apply(core + "/secrets/s", secret.formatted("b2xk"));
        apply(core + "/secrets/s", secret.formatted("bmV3"));
        post(core + "/configmaps", "{metadata: {name: c}}");
        delete(core + "/secrets/s");
        grant(
                "operator",
                "{nonResourceURLs: ['/trireme/v1/*'], verbs: [get]}, {apiGroups: [''], resources: [secrets, configmaps], verbs: [get, list]},"
                        + " {apiGroups: [''], resources: [configmaps, serviceaccounts], verbs: [history]}");

        String hidden = trireme(0, "history", "secret", "s", "-n", "vault");
        assertTrue(
                hidden.contains("changed by kubernetes-admin with helm")
                        && hidden.contains("+  k: (hidden, after)"),
                hidden);
        assertFalse(hidden.contains("b2xk") || hidden.contains("bmV3"), hidden);
        assertTrue(
                trireme(0, "history", "secret", "s", "-n", "vault", "--show-secrets")
                        .contains("+  k: bmV3"));
        assertTrue(
                trireme(0, "history", "--deleted", "--since=1h", "-n", "vault")
                        .matches("(?s).*deleted +secrets +vault +s +kubernetes-admin\n"));
        var operator = new ApiClient(transport).impersonating("operator");
        for (String route : List.of("", "/with-secrets", "/undelete-plan", "/revert-plan")) {
            assertEquals(
                    403,
                    operator.call(
                                    ApiCall.get(
                                            "/trireme/v1/history"
                                                    + route
                                                    + "?kind=secret&namespace=vault&name=s"))
                            .status());
        }
        JsonNode list =
                Json.parse(
                        operator.call(ApiCall.get("/trireme/v1/history?namespace=vault")).body());
        assertEquals(
                Set.of("configmaps"),
                Set.copyOf(list.path("items").findValuesAsString("resource")));
        assertTrue(list.path("filtered").asBoolean());
    }

    private static void grant(String user, String rules) throws Exception {
        post(RBAC + "/clusterroles", "{metadata: {name: %s}, rules: [%s]}".formatted(user, rules));
        post(
                RBAC + "/clusterrolebindings",
                "{metadata: {name: %1$s}, roleRef: {kind: ClusterRole, name: %1$s}, subjects: [{kind: User, name: %1$s}]}"
                        .formatted(user));
        eventually(() ->
                new ApiClient(transport)
                        .impersonating(user)
                        .call(ApiCall.get("/trireme/v1/history"))
                        .success());
    }

    /** Runs a command, which must end with the code, and returns all that it printed. */
    private static String trireme(int code, String... arguments) {
        var command = new CommandRun();
        int exit =
                command.run(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--kubeconfig=" + kubernetes.kubeconfig()))
                                .toArray(String[]::new));
        String printed = command.out.toString() + command.err;
        assertEquals(code, exit, printed);
        return printed;
    }

    private static String namespace(String name) throws Exception {
        post(NAMESPACES, "{metadata: {name: " + name + "}}");
        eventually(
                () -> !get(NAMESPACES + "/" + name + "/serviceaccounts/default").isMissingNode());
        return NAMESPACES + "/" + name;
    }

    private static String reference(String path, boolean controller) throws Exception {
        return "{apiVersion: %s, kind: %s, name: %s, uid: '%s', controller: %b}"
                .formatted(
                        text(path, "/apiVersion"),
                        text(path, "/kind"),
                        text(path, "/metadata/name"),
                        uid(path),
                        controller);
    }

    private static String uid(String path) throws Exception {
        return text(path, "/metadata/uid");
    }

    private static String text(String path, String pointer) throws Exception {
        return get(path).requiredAt(pointer).asString();
    }

    private static JsonNode get(String path) throws InterruptedException {
        var response = transport.call(ApiCall.get(path));
        return response.status() == 404 ? MissingNode.getInstance() : body(response);
    }

    private static JsonNode post(String path, String yaml) throws InterruptedException {
        return send("POST", path, "application/json", yaml);
    }

    private static void apply(String path, String yaml) throws InterruptedException {
        send("PATCH", path + "?fieldManager=helm", "application/apply-patch+yaml", yaml);
    }

    private static void patch(String path, String yaml) throws InterruptedException {
        send("PATCH", path, "application/merge-patch+json", yaml);
    }

    private static void delete(String path) throws InterruptedException {
        var response = transport.call(new ApiCall("DELETE", path, new TreeMap<>(), new byte[0]));
        assertTrue(response.success() || response.status() == 404, path);
        eventually(() -> get(path).isMissingNode());
    }

    private static JsonNode send(String method, String path, String type, String yaml)
            throws InterruptedException {
        byte[] json = Json.write(YamlTrees.parse(yaml.getBytes(UTF_8)).value());
        return body(
                transport.call(
                        new ApiCall(
                                method, path, new TreeMap<>(Map.of("content-type", type)), json)));
    }

    private static JsonNode body(ApiResponse response) {
        assertTrue(response.success(), () -> new String(response.body(), UTF_8));
        return Json.parse(response.body());
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .until(condition);
    }
}
