package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.CsiServer.respond;

import io.grpc.stub.StreamObserver;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A CSI driver that is deployed like a stock one: it mounts inside a privileged pod that has {@code
 * /var/lib/kubelet/pods}. Its gRPC server runs in the test, on a socket of the node.
 */
final class PodCsiDriver extends ScriptedCsiDriver implements AutoCloseable {
    private static final String SOCKET = "/var/lib/trireme/kubelet/plugins_registry/test.sock";

    /**
     * Runs a script with the target path as {@code $0} and the volume's directory as {@code $1}.
     */
    private interface Shell {
        void run(String script, String path) throws IOException, InterruptedException;
    }

    final List<Csi.NodePublishVolumeRequest> published = new CopyOnWriteArrayList<>();

    private final Shell shell;
    private final CsiServer server;

    /**
     * The driver has the namespace's name. Its one volume is {@link TestNamespace#lines}'
     * directory.
     */
    PodCsiDriver(RealNodes nodes, TestNamespace namespace, String node) throws IOException {
        this(
                nodes,
                namespace,
                node,
                "/var/lib/kubelet/plugins_registry/test.sock",
                startPod(namespace, node));
    }

    /**
     * A driver without a pod, whose one volume is a directory that all nodes have. It outlasts
     * reboots.
     */
    static PodCsiDriver ofSharedDirectory(
            RealNodes nodes, TestNamespace namespace, String node, Path directory)
            throws IOException {
        return new PodCsiDriver(
                nodes,
                namespace,
                node,
                SOCKET,
                (script, path) ->
                        nodes.on(node).output("sh", "-c", script, path, directory.toString()));
    }

    private static Shell startPod(TestNamespace namespace, String node) {
        namespace.create(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: driver}
                spec:
                  nodeName: %s
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: main
                    image: localhost/trireme/busybox:1
                    command: [sleep, '3600']
                    securityContext: {privileged: true}
                    volumeMounts:
                    - {name: pods, mountPath: /var/lib/kubelet/pods, mountPropagation: Bidirectional}
                    - {name: disk, mountPath: /disk}
                  volumes:
                  - {name: pods, hostPath: {path: /var/lib/kubelet/pods, type: Directory}}
                  - {name: disk, hostPath: {path: /tmp/%s, type: DirectoryOrCreate}}
                """
                        .formatted(node, namespace.name()));
        namespace.awaitReady("driver");
        return (script, path) -> namespace.exec("driver", "sh", "-c", script, path, "/disk");
    }

    private PodCsiDriver(
            RealNodes nodes, TestNamespace namespace, String node, String endpoint, Shell shell)
            throws IOException {
        super("id", RPC.Type.EXPAND_VOLUME);
        this.shell = shell;
        server = new CsiServer(nodes.file(node, SOCKET), namespace.name(), endpoint, this);
    }

    private void run(StreamObserver<Csi.Empty> observer, String script, String path) {
        respondAfter(observer, () -> shell.run(script, path));
    }

    @Override
    public void nodePublishVolume(
            Csi.NodePublishVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        published.add(request);
        run(
                observer,
                "grep -q $0 /proc/mounts || { mkdir -p $0 && mount -o bind $1 $0; }",
                request.getTargetPath());
    }

    @Override
    public void nodeUnpublishVolume(
            Csi.NodeUnpublishVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        run(observer, "! grep -q $0 /proc/mounts || umount $0", request.getTargetPath());
    }

    @Override
    public void nodeExpandVolume(
            Csi.NodeExpandVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        respond(observer, Csi.Empty.getDefaultInstance());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
