package io.trireme.chaostests.nodes;

import io.grpc.stub.StreamObserver;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A CSI driver for ext4 on Ceph's RBD. As with ceph-csi, a detach does nothing, and staging fails
 * while another client watches the image. Its gRPC server runs in the test, and its commands run on
 * the worker.
 */
final class RbdDriver extends ScriptedCsiDriver {
    static final String NAME = "rbd.test.trireme.io";

    private static final String SOCKET = "/var/lib/trireme-agent/kubelet/plugins_registry/rbd.sock";

    /**
     * A build of the real ceph-csi, which then does the node's work. This class only registers it.
     */
    private static final Optional<String> CEPH_CSI =
            Optional.ofNullable(System.getProperty("ceph.csi"));

    /** Calls take turns, because one may still run when the kubelet has given up on it. */
    private static final String PROLOGUE =
            """
            exec 9>/run/rbd-driver.lock; flock 9
            device=$(grep -slx $image /sys/bus/rbd/devices/*/name | sed -E 's,.*/([0-9]+)/name,/dev/rbd\\1,')
            mounted() { grep -qF " $(realpath -m ${path%/*})/${path##*/} " /proc/mounts; }
            """;

    private static final String STAGE =
            """
            if [ -z "$device" ]; then
              rbd status $image | grep -q 'Watchers: none' || { echo "$image is still being used"; exit 1; }
              device=$(rbd map --options noudev $image)
            fi
            mounted || mount -t ext4 $device $path\
            """;

    private static final String UNMOUNT = "! mounted || umount $path\n";

    private final UmlMachine worker;

    private RbdDriver(UmlMachine worker) {
        super(worker.name(), RPC.Type.STAGE_UNSTAGE_VOLUME);
        this.worker = worker;
    }

    /** Creates the CSIDriver, and runs its attacher on the server's machine. */
    static void install(CephCluster cluster) throws IOException, InterruptedException {
        cluster.succeed(
                """
                echo '{"apiVersion": "storage.k8s.io/v1", "kind": "CSIDriver", "metadata": {"name": "%s"}, "spec": {}}' | kubectl create -f -
                kubectl create secret generic ceph --from-literal=userID=admin --from-literal=userKey=$(ceph-authtool --gen-print-key)
                cat >/root/attacher <<'END'
                kubectl get volumeattachments --watch --output-watch-events --no-headers | while read -r event name _; do
                  [ $event != ADDED ] || kubectl patch volumeattachment $name --subresource=status --type=merge -p '{"status": {"attached": true}}'
                done
                END
                systemd-run -E HOME -E KUBECONFIG -p Restart=always -p RestartSec=3 sh /root/attacher\
                """
                        .formatted(NAME));
        if (CEPH_CSI.isPresent()) {
            installCephCsi(cluster, Path.of(CEPH_CSI.get()));
        }
    }

    private static void installCephCsi(CephCluster cluster, Path program)
            throws IOException, InterruptedException {
        Files.copy(program, cluster.machines().file(CephCluster.SERVER, "/root/cephcsi"));
        try (var _ =
                cluster.startAtGateway(
                        "socat -U TCP-LISTEN:8000,fork OPEN:/mnt/%s/root/cephcsi"
                                .formatted(CephCluster.SERVER))) {
            for (UmlMachine worker : cluster.workers()) {
                worker.succeed(
                        "socat -u TCP:%s:8000,retry=30 CREATE:/usr/local/bin/cephcsi,mode=0755; sync"
                                .formatted(SystemdMachines.GATEWAY));
            }
        }
        cluster.create(Files.readString(SystemdMachines.SCRIPTS.resolve("ceph-csi.yaml")));
    }

    /** Serves a worker's kubelet, now and after each boot. */
    static CsiServer serve(CephCluster cluster, UmlMachine worker)
            throws IOException, InterruptedException {
        var server =
                new CsiServer(
                        cluster.machines().file(worker.name(), "/csi.sock"),
                        NAME,
                        CEPH_CSI.isPresent() ? "/var/lib/kubelet/plugins/ceph-csi.sock" : SOCKET,
                        new RbdDriver(worker));
        int port = 9000 + cluster.workers().indexOf(worker);
        var _ =
                cluster.startAtGateway(
                        "socat TCP-LISTEN:%d,fork,nodelay UNIX:/mnt/%s/csi.sock"
                                .formatted(port, worker.name()));
        worker.succeed(
                """
                cat >/etc/systemd/system/rbd-driver.service <<END
                [Service]
                ExecStart=socat UNIX-LISTEN:%s,fork,unlink-early TCP:%s:%d,nodelay
                [Install]
                WantedBy=multi-user.target
                END
                systemctl enable --now rbd-driver; sync\
                """
                        .formatted(SOCKET, SystemdMachines.GATEWAY, port));
        return server;
    }

    private void run(StreamObserver<Csi.Empty> observer, String image, String path, String script) {
        respondAfter(
                observer,
                () ->
                        worker.succeed(
                                "image=%s path=%s\n".formatted(image, path) + PROLOGUE + script));
    }

    @Override
    public void nodeStageVolume(
            Csi.NodeStageVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        run(observer, request.getVolumeId(), request.getStagingTargetPath(), STAGE);
    }

    @Override
    public void nodePublishVolume(
            Csi.NodePublishVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        run(
                observer,
                request.getVolumeId(),
                request.getTargetPath(),
                "mountpoint %1$s; mounted || mount --mkdir --bind %1$s $path"
                        .formatted(request.getStagingTargetPath()));
    }

    @Override
    public void nodeUnpublishVolume(
            Csi.NodeUnpublishVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        run(observer, request.getVolumeId(), request.getTargetPath(), UNMOUNT);
    }

    @Override
    public void nodeUnstageVolume(
            Csi.NodeUnstageVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        run(
                observer,
                request.getVolumeId(),
                request.getStagingTargetPath(),
                UNMOUNT + "[ -z \"$device\" ] || rbd unmap --options noudev $device");
    }
}
