package io.trireme.operations.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.operations.Attempt;
import io.trireme.operations.ClusterState.Machine;
import io.trireme.operations.FixedCluster;
import io.trireme.operations.Operations;
import io.trireme.operations.Plan;
import io.trireme.operations.Task;
import io.trireme.operations.Task.Place;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.TaskSource;
import io.trireme.operations.TaskSource.Claim;
import io.trireme.operations.TaskSource.Report;
import io.trireme.operations.TaskSource.Result;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The drain and the uncordon of a reboot, with real claims, against a registry in memory. */
final class CordonsTest {
    private final TestRegistry registry = TestRegistry.withBootstrapRoles(InstantSource.system());
    private final ApiClient api =
            new ApiClient(
                    new LoopbackTransport(
                            registry.handler(),
                            User.of("ann", "system:masters", User.AUTHENTICATED)));
    private final Cordons cordons = new Cordons(() -> api);
    private final List<String> reports = new ArrayList<>();
    private Operations operations;

    @BeforeEach
    void startReboot() throws Exception {
        operations =
                new Operations(
                        registry.backingStore(),
                        "cluster",
                        new FixedCluster(List.of(new Machine("n", false, true, true))),
                        List.of(new RestartKind(false, () -> api)),
                        InstantSource.system());
        var request = new Operations.Request(RestartKind.NAME, Map.of("reboot", "true"), false);
        operations.submit(
                new Operations.Submission("a", request, operations.plan(request).digest()), "ann");
        Claim check = operations.claim(Place.HOST, "n").orElseThrow();
        assertTrue(operations.report(new Report("a", check.serial(), Result.DONE, "")));
    }

    @AfterEach
    void close() {
        registry.close();
    }

    /** An attempt that is aborted at its first report. */
    private Attempt claim() throws InterruptedException {
        return new Attempt(
                operations.claim(Place.CLUSTER, "").orElseThrow(),
                new TaskSource() {
                    @Override
                    public Optional<Claim> claim(Task.Place place, String machine) {
                        return Optional.empty();
                    }

                    @Override
                    public boolean report(Report report) {
                        reports.add(report.text());
                        return false;
                    }
                });
    }

    private void send(String method, String path, String body) throws InterruptedException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        var headers = new TreeMap<>(Map.of("content-type", type));
        var response =
                api.call(
                        new ApiCall(
                                method, path, headers, body.replace('\'', '"').getBytes(UTF_8)));
        assertTrue(response.success(), () -> new String(response.body(), UTF_8));
        registry.catchUp();
    }

    private void createNode(boolean cordoned) throws InterruptedException {
        send(
                "POST",
                "/api/v1/nodes",
                "{'metadata':{'name':'n'},'spec':{'unschedulable':" + cordoned + "}}");
    }

    private void createPod(String name) throws InterruptedException {
        createPod(name, owner("ReplicaSet"), "");
    }

    private static String owner(String kind) {
        return "{'apiVersion':'apps/v1','kind':'%s','name':'o','uid':'1','controller':true}"
                .formatted(kind);
    }

    private void createPodsThatADrainWouldLose() throws InterruptedException {
        createNode(false);
        send("POST", "/api/v1/namespaces", "{'metadata':{'name':'shop'}}");
        send("POST", "/api/v1/namespaces/shop/serviceaccounts", "{'metadata':{'name':'default'}}");
        String emptyDir = "{'name':'v','emptyDir':{}}";
        createPod("bare", "", "");
        createPod("cache", owner("ReplicaSet"), emptyDir);
        createPod("daemon", owner("DaemonSet"), emptyDir);
        createPod("web");
    }

    private Plan plan(DrainLoss... accepted) throws InterruptedException {
        return new RestartKind(false, () -> api)
                .plan(
                        RestartKind.parameters(
                                RestartKind.Scope.ALL, true, List.of(), Set.of(accepted)),
                        new FixedCluster(List.of(new Machine("n", false, true, true))));
    }

    private void createPod(String name, String owners, String volumes) throws InterruptedException {
        String pods = "/api/v1/namespaces/shop/pods";
        send(
                "POST",
                pods,
                "{'metadata':{'name':'%1$s','labels':{'app':'%1$s'},'ownerReferences':[%2$s]},'spec':{'nodeName':'n','containers':[{'name':'c','image':'i'}],'volumes':[%3$s]}}"
                        .formatted(name, owners, volumes));
        send(
                "PATCH",
                pods + "/" + name + "/status",
                "{'status':{'phase':'Running','conditions':[{'type':'Ready','status':'True'}]}}");
    }

    private Node node() throws InterruptedException {
        return api.resource(Node.class).require("", "n");
    }

    private boolean isCordoned() throws InterruptedException {
        return Boolean.TRUE.equals(node().getSpec().getUnschedulable());
    }

    private boolean isEvicted(String pod) throws InterruptedException {
        return api.resource(Pod.class).require("shop", pod).getMetadata().getDeletionTimestamp()
                != null;
    }

    @Test
    void planNamesTheLocalVolumesThatStay() throws Exception {
        createNode(false);
        send("POST", "/api/v1/namespaces", "{'metadata':{'name':'shop'}}");
        send("POST", "/api/v1/namespaces/shop/serviceaccounts", "{'metadata':{'name':'default'}}");
        send(
                "POST",
                "/api/v1/persistentvolumes",
                "{'metadata':{'name':'pvc-1','annotations':{'pv.kubernetes.io/provisioned-by':'trireme.io/local'}},'spec':{'accessModes':['ReadWriteOnce'],'capacity':{'storage':'1Gi'},'local':{'path':'/v'},'nodeAffinity':{'required':{'nodeSelectorTerms':[{'matchExpressions':[{'key':'kubernetes.io/hostname','operator':'In','values':['n']}]}]}}}}");
        send(
                "POST",
                "/api/v1/namespaces/shop/persistentvolumeclaims",
                "{'metadata':{'name':'data'},'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'}},'volumeName':'pvc-1'}}");
        createPod(
                "db",
                owner("StatefulSet"),
                "{'name':'v','persistentVolumeClaim':{'claimName':'data'}}");

        List<String> notes = plan().notes();

        assertTrue(
                notes.contains(
                        "The volume of shop/data stays on n, so its pods are down until that is back."),
                notes::toString);
    }

    @Test
    void repeatedDrainStillUncordonsAndLeavesNoAnnotation() throws Exception {
        createNode(false);

        cordons.drain(claim());
        cordons.drain(claim());
        assertTrue(isCordoned());

        cordons.uncordon(claim());
        assertFalse(isCordoned());
        assertEquals(Map.of(), node().getMetadata().getAnnotations());
    }

    @Test
    void nodeThatWasCordonedStaysCordoned() throws Exception {
        createNode(true);

        cordons.drain(claim());
        cordons.uncordon(claim());

        assertTrue(isCordoned());
    }

    @Test
    void formerLeaderCannotCordon() throws Exception {
        createNode(false);
        Attempt former = claim();
        var _ = claim();

        assertThrows(ApiClientException.class, () -> cordons.drain(former));
        assertFalse(isCordoned());
    }

    @Test
    void replacementOnTheSameNodeDoesNotHoldUpTheDrain() throws Exception {
        send("POST", "/api/v1/namespaces", "{'metadata':{'name':'shop'}}");
        send("POST", "/api/v1/namespaces/shop/serviceaccounts", "{'metadata':{'name':'default'}}");
        createPod("web");
        var drain = new Drain(api, "n");
        List<Pod> first = drain.podsToEvict();
        assertEquals(List.of("shop/web is terminating"), drain.evictRemaining(first));

        send("DELETE", "/api/v1/namespaces/shop/pods/web", "{'gracePeriodSeconds':0}");
        createPod("web");

        assertEquals(List.of(), drain.evictRemaining(first));
        assertFalse(isEvicted("web"));
    }

    @Test
    void budgetHoldsItsPodAndAnAbortEndsTheDrain() throws Exception {
        createNode(false);
        send("POST", "/api/v1/namespaces", "{'metadata':{'name':'shop'}}");
        send("POST", "/api/v1/namespaces/shop/serviceaccounts", "{'metadata':{'name':'default'}}");
        createPod("db");
        createPod("web");
        String budgets = "/apis/policy/v1/namespaces/shop/poddisruptionbudgets";
        send(
                "POST",
                budgets,
                "{'metadata':{'name':'db'},'spec':{'minAvailable':1,'selector':{'matchLabels':{'app':'db'}}}}");
        send(
                "PATCH",
                budgets + "/db/status",
                "{'status':{'observedGeneration':1,'currentHealthy':1,'desiredHealthy':1,'expectedPods':1}}");

        assertThrows(TaskFailedException.class, () -> cordons.drain(claim()));

        assertTrue(isEvicted("web"));
        assertFalse(isEvicted("db"));
        assertTrue(reports.getFirst().contains("disruption budget"), reports::toString);
    }

    @Test
    void rebootNamesWhatItWouldLoseAndNeedsAFlagForEachLoss() throws Exception {
        createPodsThatADrainWouldLose();
        String bare =
                "these pods have no controller, so nothing would create them again (pass --delete-unmanaged-pods to accept that): shop/bare";
        String cache =
                "these pods would lose the data of emptyDir volumes (pass --delete-emptydir-data to accept that): shop/cache";

        assertEquals(
                "nothing was rebooted, because " + bare + "; and " + cache,
                assertThrows(RejectedException.class, this::plan).getMessage());
        assertEquals(
                "nothing was rebooted, because " + cache,
                assertThrows(RejectedException.class, () -> plan(DrainLoss.UNMANAGED_PODS))
                        .getMessage());
        assertTrue(
                plan(DrainLoss.values()).notes().contains("Pods without a controller are lost."));
    }

    @Test
    void podsThatCameAfterThePlanStopTheDrainBeforeAnyEviction() throws Exception {
        createPodsThatADrainWouldLose();

        var failure = assertThrows(TaskFailedException.class, () -> cordons.drain(claim()));

        assertTrue(failure.getMessage().contains("shop/bare"), failure::getMessage);
        assertFalse(isEvicted("bare") || isEvicted("cache") || isEvicted("web"));
    }
}
