package io.trireme.protection.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.store.Revision;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

final class UndeletePlannerTest {
    private static final String SHOP = "core/namespaces/shop";
    private static final String MARKED = "{metadata: {deletionTimestamp: t}}";

    private final FakeHistory history = new FakeHistory();
    private final Map<String, ObjectNode> live = new HashMap<>();
    private final List<HistoryClient> clients = new ArrayList<>();
    private Predicate<Attributes> authorizer = _ -> true;

    private UndeletePlan plan(String key) throws IOException {
        var reader =
                new ObjectReader() {
                    @Override
                    public List<ObjectNode> list(GroupResource resource, String namespace) {
                        throw new UnsupportedOperationException();
                    }

                    @Override
                    public Optional<ObjectNode> find(
                            GroupResource resource, String namespace, String name) {
                        return Optional.ofNullable(live.get(name));
                    }

                    @Override
                    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
                        throw new UnsupportedOperationException();
                    }
                };
        var planner =
                new UndeletePlanner(
                        history,
                        new Kinds(BuiltInKinds.definitions(), history),
                        new Permissions(authorizer, User.of("u"), history, name -> name),
                        reader);
        var server = new FakeLines();
        planner.write(planner.plan(FakeHistory.id(key), Revision.MAX), server::write);
        var client = new HistoryClient(server);
        clients.add(client);
        try {
            return client.plan("", "", "", 0);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @AfterEach
    void closeClients() throws IOException {
        for (HistoryClient client : clients) {
            client.close();
        }
    }

    private static List<String> names(UndeletePlan plan) {
        return plan.steps().stream().map(UndeletePlan.Step::name).toList();
    }

    private static String ownedBy(String apiVersion, String kind, String name, boolean controller) {
        return "{metadata: {ownerReferences: [{apiVersion: %s, kind: %s, name: %3$s, uid: %3$s, controller: %4$b}]}}"
                .formatted(apiVersion, kind, name, controller);
    }

    @Test
    void namespaceHasWhatWasInPlaceWhenItWasMarkedWithDataBeforeWorkloads() throws IOException {
        history.put(SHOP, "{}");
        history.put("apps/statefulsets/shop/db", "{}");
        history.put("core/pods/shop/db-0", ownedBy("apps/v1", "StatefulSet", "db", true));
        history.put("core/pods/shop/done", "{status: {phase: Succeeded}}");
        history.put("core/persistentvolumeclaims/shop/data", "{spec: {volumeName: volume}}");
        history.put("core/persistentvolumeclaims/shop/scratch", ownedBy("v1", "Pod", "db-0", true));
        history.put(
                "core/persistentvolumes/volume",
                "{spec: {claimRef: {namespace: shop, name: data}}}");
        history.put("core/persistentvolumes/unrelated", "{}");
        history.put("core/services/shop/web", "{spec: {selector: {a: b}}}");
        history.put("core/endpoints/shop/web", "{}");
        history.put("core/endpoints/shop/manual", "{}");
        history.put("core/events/shop/event", "{}");
        history.put("core/configmaps/shop/kube-root-ca.crt", "{}");
        history.put("core/configmaps/shop/going", MARKED);
        history.put(
                "core/configmaps/shop/garbage", ownedBy("apps/v1", "Deployment", "gone", false));
        history.put("core/configmaps/shop/of-node", ownedBy("v1", "Node", "n1", false));
        history.put("core/configmaps/shopping/other", "{}");
        history.put(
                "rbac.authorization.k8s.io/clusterroles/role",
                ownedBy("v1", "Namespace", "shop", false));
        history.put(SHOP, MARKED);
        history.put("apps/statefulsets/shop/db", "{spec: {replicas: 0}}");
        history.delete("core/services/shop/web");
        history.put(SHOP, MARKED);
        history.delete(SHOP);
        history.put(SHOP, "{}");

        UndeletePlan plan = plan(SHOP);

        assertEquals(
                List.of("shop", "volume", "data", "of-node", "role", "web", "manual", "db"),
                names(plan));
        assertFalse(plan.steps().getLast().object().has("spec"));
        assertEquals(Map.of("n1", "/api/v1/nodes/n1"), plan.steps().get(3).ownerPaths());
        assertEquals(List.of(), plan.notes());
    }

    @Test
    void secretOfAnOwnerThatIsLeftToItsControllerStillComesBack() throws IOException {
        history.put("apps/statefulsets/shop/db", "{}");
        history.put("core/pods/shop/db-0", ownedBy("apps/v1", "StatefulSet", "db", true));
        history.put("core/services/shop/db-1", ownedBy("apps/v1", "StatefulSet", "db", true));
        history.put("core/secrets/shop/key", ownedBy("v1", "Service", "db-1", true));
        history.put("core/secrets/shop/unrelated", "{}");
        history.delete("apps/statefulsets/shop/db");

        assertEquals(List.of("key", "db"), names(plan("apps/statefulsets/shop/db")));
    }

    @Test
    void revisionsComeBeforeTheirWorkloadUnlessAnOperatorCreatesThat() throws IOException {
        history.put(SHOP, "{}");
        history.put("apps/deployments/shop/web", "{}");
        history.put("apps/replicasets/shop/web-1", ownedBy("apps/v1", "Deployment", "web", true));
        history.put("apps/deployments/shop/made", ownedBy("a.test/v1", "App", "app", true));
        history.put("apps/replicasets/shop/made-1", ownedBy("apps/v1", "Deployment", "made", true));
        history.put("apps/daemonsets/shop/logs", "{}");
        history.put(
                "apps/controllerrevisions/shop/logs-1",
                ownedBy("apps/v1", "DaemonSet", "logs", true));
        history.put("batch/cronjobs/shop/daily", "{}");
        history.put("batch/jobs/shop/daily-1", ownedBy("batch/v1", "CronJob", "daily", true));
        history.delete(SHOP);

        UndeletePlan plan = plan(SHOP);

        assertEquals(List.of("shop", "logs-1", "web-1", "web", "logs", "daily"), names(plan));
        assertTrue(
                plan.left()
                        .contains(
                                new UndeletePlan.Left(
                                        "jobs.batch",
                                        1,
                                        "their CronJob starts only its future runs")));
    }

    @Test
    void tenantGetsNoPlanWithObjectsOfAnEarlierNamespace() throws IOException {
        String key = "core/secrets/shop/key";
        history.put(SHOP, "{}");
        history.put(key, "{}");
        history.put(SHOP, MARKED);
        history.delete(key);
        history.delete(SHOP);
        history.put(SHOP, "{}");
        assertEquals(Map.of("shop", "shop"), plan(key).namespaceUids());

        authorizer = one -> one.namespace().equals("shop") || one.resource().equals("namespaces");

        assertEquals(404, assertThrows(ApiStatusException.class, () -> plan(key)).status().code());
        assertEquals(List.of("shop"), names(plan(SHOP)));
    }

    @Test
    void contentsThatTheCallerMayNotListAreWithheld() throws IOException {
        history.put(SHOP, "{}");
        history.put("core/secrets/shop/key", "{}");
        history.put("core/secrets/shop/going", MARKED);
        history.delete(SHOP);
        authorizer =
                request -> !(request.resource().equals("secrets") && request.verb().equals("list"));

        UndeletePlan plan = plan(SHOP);

        assertEquals(List.of("shop"), names(plan));
        assertFalse(plan.complete());
        assertEquals(List.of(), plan.left());
        assertEquals(
                List.of("Left out, because you may not list their history: secrets."),
                plan.notes());
    }

    @Test
    void namespaceBringsNeitherAnotherClaimsVolumeNorACertificateRequest() throws IOException {
        history.put(SHOP, "{}");
        history.put("core/persistentvolumeclaims/shop/data", "{spec: {volumeName: volume}}");
        history.put(
                "core/persistentvolumes/volume",
                "{spec: {claimRef: {namespace: bank, name: data}}}");
        history.put(
                "certificates.k8s.io/certificatesigningrequests/request",
                ownedBy("v1", "Namespace", "shop", false));
        history.delete(SHOP);

        assertEquals(List.of("shop", "data"), names(plan(SHOP)));
    }

    @Test
    void largeAndDeeplyNestedObjectsArriveWhole() throws IOException {
        history.put(SHOP, "{}");
        String nested = "{\"a\":".repeat(Json.DEPTH_MAX - 1) + 0 + "}".repeat(Json.DEPTH_MAX - 1);
        var map = JsonNodeFactory.instance.objectNode().put("data", "x".repeat(1 << 20));
        map.set("spec", Json.parse(nested.getBytes(UTF_8)));
        for (int i = 0; i < 20; i++) {
            map.withObject("/metadata").put("uid", "u" + i);
            history.put(FakeHistory.id("core/configmaps/shop/c" + (char) ('a' + i)), map);
        }
        history.delete(SHOP);

        UndeletePlan plan = plan(SHOP);

        assertEquals(21, plan.steps().size());
        assertEquals(map, plan.steps().getLast().object());
    }

    @Test
    @Timeout(120)
    void planHasUpToAHundredThousandObjects() throws IOException {
        history.put(SHOP, "{}");
        var map = JsonNodeFactory.instance.objectNode();
        for (int i = 1; i < 100_000; i++) {
            map.withObject("/metadata").put("uid", "u" + i);
            history.put(FakeHistory.id("core/configmaps/shop/c" + i), map);
        }
        history.delete(SHOP);
        assertEquals(100_000, plan(SHOP).steps().size());

        history.put(SHOP, "{}");
        history.put("core/configmaps/shop/more", "{}");
        history.delete(SHOP);
        assertEquals(413, assertThrows(ApiStatusException.class, () -> plan(SHOP)).status().code());
    }

    @Test
    void localVolumeIsLostUnlessItsNodeKeepsIt() throws IOException {
        String key = "core/persistentvolumes/pvc-1";
        history.put(
                key,
                """
                metadata: {annotations: {pv.kubernetes.io/provisioned-by: trireme.io/local}}
                spec:
                  persistentVolumeReclaimPolicy: Delete
                  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{values: [n1]}]}]}}
                """);
        history.delete(key);
        assertTrue(plan(key).steps().getFirst().dataLost());

        live.put(
                "n1",
                (ObjectNode)
                        FakeHistory.tree(
                                "{metadata: {annotations: {storage.trireme.io/deleted-volumes: pvc-1=noon}}}"));

        assertEquals(
                "with its data, which n1 keeps until noon", plan(key).steps().getFirst().note());
    }

    @Test
    void kindsAreNamedAsInKubectl() throws IOException {
        var kinds = new Kinds(BuiltInKinds.definitions(), history);
        for (String name :
                List.of("deploy", "Deployment", "deployments.apps", "deployment.v1.apps")) {
            assertEquals("deployments.apps", kinds.require(name).stored().toString());
        }
        assertEquals("events", kinds.require("events.events.k8s.io").stored().toString());
        assertThrows(ApiStatusException.class, () -> kinds.require("deployments.app"));
    }

    @Test
    void planWithoutASecretThatNoKeyDecryptsIsIncomplete() throws IOException {
        history.put(SHOP, "{}");
        history.put(
                "core/secrets/shop/password",
                "{metadata: {annotations: {%s: 'true'}}}".formatted(Undecryptable.ANNOTATION));
        history.delete(SHOP);

        UndeletePlan plan = plan(SHOP);

        assertEquals(List.of("shop"), names(plan));
        assertFalse(plan.complete());
        var failed =
                assertThrows(
                        IOException.class,
                        new Undelete(
                                        null,
                                        plan,
                                        null,
                                        Duration.ZERO,
                                        Undelete.RecreatedNamespace.REFUSE)
                                ::requireComplete);
        assertTrue(failed.getMessage().contains("no key decrypts them"), failed::getMessage);
    }
}
