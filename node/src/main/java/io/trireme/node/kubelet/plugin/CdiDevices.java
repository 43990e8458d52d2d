package io.trireme.node.kubelet.plugin;

import io.trireme.api.text.GoText;
import io.trireme.node.cri.v1.Cri;

import java.util.regex.Pattern;

/** Devices of the Container Device Interface, which the runtime resolves by name. */
public final class CdiDevices {
    private static final Pattern NAME = Pattern.compile("[\\w.-]+/[\\w.-]+=[\\w.:-]+");

    private CdiDevices() {}

    public static void requireValid(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new DeviceException(
                    "returned the invalid CDI device name " + GoText.quoted(name));
        }
    }

    public static void add(String name, Cri.ContainerConfig.Builder config) {
        var device = Cri.CDIDevice.newBuilder().setName(name).build();
        if (!config.getCdiDevicesList().contains(device)) {
            config.addCdiDevices(device);
        }
    }
}
