package io.trireme.node.kubelet.deviceplugin;

import io.trireme.api.names.Names;
import io.trireme.api.text.GoText;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.ContainerResponse;
import io.trireme.node.kubelet.plugin.CdiDevices;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import java.util.TreeMap;

/** The changes that a device plugin requests in a container's configuration. */
final class ContainerEdits {
    private ContainerEdits() {}

    static void requireValid(ContainerResponse edits) {
        for (String name : edits.getEnvsMap().keySet()) {
            require(Names.variable(name).isEmpty(), "variable name", name);
        }
        for (var mount : edits.getMountsList()) {
            requirePaths(mount.getHostPath(), mount.getContainerPath());
        }
        for (var device : edits.getDevicesList()) {
            requirePaths(device.getHostPath(), device.getContainerPath());
        }
        for (String key : edits.getAnnotationsMap().keySet()) {
            require(!RuntimeLabels.isReserved(key), "annotation", key);
        }
        edits.getCdiDevicesList().forEach(device -> CdiDevices.requireValid(device.getName()));
    }

    private static void requirePaths(String host, String container) {
        require(host.startsWith("/"), "host path", host);
        require(!container.isEmpty(), "container path", container);
    }

    private static void require(boolean valid, String field, String value) {
        if (!valid) {
            throw new DeviceException("returned the invalid " + field + " " + GoText.quoted(value));
        }
    }

    /** A variable or path that the container already has is left as it is. */
    static void apply(ContainerResponse edits, Cri.ContainerConfig.Builder config) {
        var variables = new TreeMap<>(edits.getEnvsMap());
        config.getEnvsList().forEach(own -> variables.remove(own.getKey()));
        variables.forEach((name, value) ->
                config.addEnvs(Cri.KeyValue.newBuilder().setKey(name).setValue(value)));
        for (var mount : edits.getMountsList()) {
            String path = mount.getContainerPath();
            if (config.getMountsList().stream()
                    .map(Cri.Mount::getContainerPath)
                    .noneMatch(path::equals)) {
                config.addMounts(
                        Cri.Mount.newBuilder()
                                .setContainerPath(path)
                                .setHostPath(mount.getHostPath())
                                .setReadonly(mount.getReadOnly()));
            }
        }
        for (var device : edits.getDevicesList()) {
            String path = device.getContainerPath();
            if (config.getDevicesList().stream()
                    .map(Cri.Device::getContainerPath)
                    .noneMatch(path::equals)) {
                config.addDevices(
                        Cri.Device.newBuilder()
                                .setContainerPath(path)
                                .setHostPath(device.getHostPath())
                                .setPermissions(device.getPermissions()));
            }
        }
        config.putAllAnnotations(edits.getAnnotationsMap());
        edits.getCdiDevicesList().forEach(device -> CdiDevices.add(device.getName(), config));
    }
}
