package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.lease.FenceDeclaration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** A fenced pod's CSI volume on a server in this process. The test plays the nodes. */
final class FencedVolumeIT {
    private static final CsiVolumeId VOLUME = new CsiVolumeId("driver", "disk");
    private static final ObjectKey LEASE = new ObjectKey("kube-node-lease", "a");

    @TempDir private Path directory;
    private ApiClient client;

    @Test
    void volumeMovesOnceItsNodeHasConfirmedARecoveredGuard() throws Exception {
        try (var cluster = TestCluster.started(directory, 1, "--node-monitor-grace-period=1h")) {
            client = cluster.client();
            createNodesAndVolume();
            String uid = createPod("a");
            awaitAttachment("a");
            guard(uid, Duration.ofHours(1));
            cluster.close(FIRST);

            var command = new CommandRun();
            assertEquals(
                    0,
                    command.run(
                            "recover",
                            "--yes",
                            "--config=" + directory.resolve("server-1/server.yaml")),
                    command.err::toString);

            cluster.open(FIRST);
            awaitServer(() ->
                    client.resource(Node.class)
                            .require("", "a")
                            .getStatus()
                            .getVolumesInUse()
                            .contains(VOLUME.uniqueName()));
            assertTrue(FenceDeclaration.of(client.resource(Lease.class).require(LEASE)).restored());

            guard(uid, Duration.ofSeconds(1));
            patiently().until(() -> client.resource(Pod.class).find("default", "db").isEmpty());
            createPod("b");
            awaitAttachment("b");
        }
    }

    private static void awaitServer(Callable<Boolean> condition) {
        patiently()
                .ignoreExceptionsMatching(e ->
                        e instanceof ApiUnreachableException || e instanceof ApiClientException)
                .until(condition);
    }

    private void createNodesAndVolume() throws InterruptedException {
        for (String node : List.of("a", "b")) {
            create(
                    Node.class,
                    """
                    {'metadata':{'name':'%s','annotations':{'%s':'true'}},
                     'status':{'conditions':[{'type':'Ready','status':'True'}]}}\
                    """
                            .formatted(node, CsiVolumeId.CONTROLLER_MANAGED));
        }
        create(
                Lease.class,
                "{'metadata':{'namespace':'kube-node-lease','name':'a'},'spec':{'holderIdentity':'a'}}");
        create(
                PersistentVolume.class,
                """
                {'metadata':{'name':'pv'},'spec':{'accessModes':['ReadWriteOnce'],
                 'capacity':{'storage':'1Gi'},'csi':{'driver':'driver','volumeHandle':'disk'}}}\
                """);
        create(
                PersistentVolumeClaim.class,
                """
                {'metadata':{'namespace':'default','name':'data'},'spec':{'accessModes':['ReadWriteOnce'],
                 'storageClassName':'','volumeName':'pv','resources':{'requests':{'storage':'1Gi'}}}}\
                """);
    }

    /** Returns the uid. A pod moves only if it has a controller, and any object can be that. */
    private String createPod(String node) throws InterruptedException {
        String owner =
                client.resource(Namespace.class).require("", "default").getMetadata().getUid();
        return create(
                Pod.class,
                """
                {'metadata':{'namespace':'default','name':'db','annotations':{'trireme.io/failover':'fenced'},
                 'ownerReferences':[{'apiVersion':'v1','kind':'Namespace','name':'default','uid':'%s','controller':true}]},
                 'spec':{'nodeName':'%s','containers':[{'name':'db','image':'db'}],
                 'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'data'}}]}}\
                """
                        .formatted(owner, node));
    }

    private void guard(String uid, Duration stopWithin) throws InterruptedException {
        Lease lease = client.resource(Lease.class).require(LEASE);
        lease.getSpec().setRenewTime(ZonedDateTime.now(ZoneOffset.UTC));
        var pods = new TreeSet<>(List.of(uid));
        new FenceDeclaration(stopWithin, pods, new TreeSet<>(), pods).writeTo(lease);
        Lease _ = client.resource(Lease.class).update(lease);
    }

    private void awaitAttachment(String node) {
        patiently()
                .untilAsserted(() ->
                        assertEquals(
                                List.of(node),
                                client
                                        .resource(VolumeAttachment.class)
                                        .list("", ListOptions.ALL)
                                        .items()
                                        .stream()
                                        .map(one -> one.getSpec().getNodeName())
                                        .toList()));
    }

    private <T extends HasMetadata> String create(Class<T> type, String json)
            throws InterruptedException {
        T object = ObjectCodec.read(json.replace('\'', '"').getBytes(UTF_8), type);
        return client.resource(type).create(object).getMetadata().getUid();
    }
}
