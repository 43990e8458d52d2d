package io.trireme.node.kubelet.dra;

import io.trireme.node.kubelet.dra.v1.DRAPluginGrpc;
import io.trireme.node.kubelet.dra.v1.Dra;
import io.trireme.node.kubelet.dra.v1beta1.DRAPluginGrpc.DRAPluginBlockingStub;
import io.trireme.node.kubelet.plugin.CdiDevices;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.PluginHandler;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The client of one instance of a DRA driver. */
record DraDriver(PluginHandler.Plugin plugin, Duration timeout) {
    static final String V1 = "v1.DRAPlugin";
    static final String V1BETA1 = "v1beta1.DRAPlugin";

    List<ClaimRecord.Prepared> prepare(ClaimRecord claim) throws InterruptedException {
        var request = request(claim);
        Dra.PrepareResponse response =
                call(
                        v1 -> v1.nodePrepareResources(request),
                        beta -> beta.nodePrepareResources(request));
        var result =
                requireSuccess(
                        "NodePrepareResources",
                        response.getClaimsMap().get(claim.uid()),
                        Dra.PrepareResult::getError);
        var prepared = new ArrayList<ClaimRecord.Prepared>();
        for (var device : result.getDevicesList()) {
            device.getCdiDeviceIdsList().forEach(CdiDevices::requireValid);
            prepared.add(
                    new ClaimRecord.Prepared(
                            device.getPoolName(),
                            device.getDeviceName(),
                            device.getRequestNamesList(),
                            device.getCdiDeviceIdsList()));
        }
        return prepared;
    }

    void unprepare(ClaimRecord claim) throws InterruptedException {
        var request = request(claim);
        Dra.UnprepareResponse response =
                call(
                        v1 -> v1.nodeUnprepareResources(request),
                        beta -> beta.nodeUnprepareResources(request));
        var _ =
                requireSuccess(
                        "NodeUnprepareResources",
                        response.getClaimsMap().get(claim.uid()),
                        Dra.UnprepareResult::getError);
    }

    private static Dra.ClaimsRequest request(ClaimRecord claim) {
        return Dra.ClaimsRequest.newBuilder()
                .addClaims(
                        Dra.Claim.newBuilder()
                                .setNamespace(claim.namespace())
                                .setName(claim.name())
                                .setUid(claim.uid()))
                .build();
    }

    private static <T> T requireSuccess(String method, T result, Function<T, String> error) {
        if (result == null) {
            throw new DeviceException(method + " skipped the claim");
        }
        if (!error.apply(result).isEmpty()) {
            throw new DeviceException(method + " failed: " + error.apply(result));
        }
        return result;
    }

    private <T> T call(
            Function<DRAPluginGrpc.DRAPluginBlockingStub, T> v1,
            Function<DRAPluginBlockingStub, T> beta)
            throws InterruptedException {
        return plugin.versions().contains(V1)
                ? plugin.socket().call(DRAPluginGrpc::newBlockingStub, timeout, v1)
                : plugin.socket()
                        .call(
                                io.trireme.node.kubelet.dra.v1beta1.DRAPluginGrpc::newBlockingStub,
                                timeout,
                                beta);
    }
}
