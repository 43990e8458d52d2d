package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.CsiServer.respond;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;
import io.trireme.node.kubelet.csi.v1.NodeGrpc;

import java.io.IOException;

/** A CSI node service with one capability, whose work is done by shell scripts. */
abstract class ScriptedCsiDriver extends NodeGrpc.NodeImplBase {
    /** It throws an AssertionError if its exit code is not 0. */
    interface Script {
        void run() throws IOException, InterruptedException;
    }

    private final String nodeId;
    private final RPC.Type capability;

    ScriptedCsiDriver(String nodeId, RPC.Type capability) {
        this.nodeId = nodeId;
        this.capability = capability;
    }

    static void respondAfter(StreamObserver<Csi.Empty> observer, Script script) {
        try {
            script.run();
            respond(observer, Csi.Empty.getDefaultInstance());
        } catch (IOException | InterruptedException | AssertionError e) {
            observer.onError(Status.INTERNAL.withDescription(e.toString()).asException());
        }
    }

    @Override
    public final void nodeGetInfo(
            Csi.Empty request, StreamObserver<Csi.NodeGetInfoResponse> observer) {
        respond(observer, Csi.NodeGetInfoResponse.newBuilder().setNodeId(nodeId).build());
    }

    @Override
    public final void nodeGetCapabilities(
            Csi.Empty request, StreamObserver<Csi.NodeGetCapabilitiesResponse> observer) {
        var only =
                Csi.NodeServiceCapability.newBuilder().setRpc(RPC.newBuilder().setType(capability));
        respond(
                observer,
                Csi.NodeGetCapabilitiesResponse.newBuilder().addCapabilities(only).build());
    }
}
