package io.trireme.node.kubelet.deviceplugin;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;

import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.ContainerResponse;
import io.trireme.node.kubelet.plugin.DeviceException;

import java.util.Base64;
import java.util.List;

/**
 * The stored record of one container's devices of one resource.
 *
 * @param response the plugin's response to {@code Allocate}, as protobuf in Base64
 * @param preStart whether the plugin must be called before each start
 */
public record DeviceAllocation(
        String container, String resource, List<String> ids, String response, boolean preStart) {
    public DeviceAllocation {
        requireNonNull(container, "container");
        requireNonNull(resource, "resource");
        requireNonNull(response, "response");
        ids = List.copyOf(ids);
    }

    static String encode(ContainerResponse edits) {
        return Base64.getEncoder().encodeToString(edits.toByteArray());
    }

    ContainerResponse edits() {
        try {
            return ContainerResponse.parseFrom(Base64.getDecoder().decode(response));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new DeviceException("the stored response is damaged", e);
        }
    }
}
