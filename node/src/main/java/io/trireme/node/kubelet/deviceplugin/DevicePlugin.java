package io.trireme.node.kubelet.deviceplugin;

import com.google.common.collect.Maps;

import io.trireme.common.loop.Backoff;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Choice;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.ContainerResponse;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.DeviceList;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Empty;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Ids;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.IdsByContainer;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.PreferenceRequest;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginGrpc;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.kubelet.plugin.PluginSocket;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** One registration of a device plugin: its latest device list and the calls to it. */
final class DevicePlugin {
    private static final Logger log = LoggerFactory.getLogger(DevicePlugin.class);
    private static final Empty EMPTY = Empty.getDefaultInstance();
    private static final String HEALTHY = "Healthy";

    private final PluginSocket socket;
    private final Duration timeout;
    private volatile DevicePluginApi.Options options = DevicePluginApi.Options.getDefaultInstance();

    /** By ID; empty while the plugin is not connected. */
    private volatile Optional<Map<String, DevicePluginApi.Device>> devices = Optional.empty();

    DevicePlugin(PluginSocket socket, Duration timeout) {
        this.socket = socket;
        this.timeout = timeout;
    }

    /** Follows the device list for as long as the plugin's socket exists. */
    void watch(Runnable changed) throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(15));
        // Some plugins register before they listen.
        var startGrace = Deadline.in(timeout);
        String lastError = "";
        while (!startGrace.passed() || Files.exists(socket.path())) {
            String error;
            try {
                options = call(plugin -> plugin.getDevicePluginOptions(EMPTY));
                error =
                        socket.stream(
                                DevicePluginGrpc::newBlockingStub,
                                plugin -> {
                                    plugin.listAndWatch(EMPTY)
                                            .forEachRemaining(list ->
                                                    update(Optional.of(byId(list)), changed));
                                    return "the plugin ended ListAndWatch";
                                });
            } catch (PluginException e) {
                error = e.getMessage();
            } finally {
                update(Optional.empty(), changed);
            }
            if (!error.equals(lastError)) {
                lastError = error;
                log.atWarn()
                        .addKeyValue("socket", socket.path())
                        .addKeyValue("reason", error)
                        .log("device plugin disconnected");
            }
            Thread.sleep(backoff.next());
        }
    }

    private void update(Optional<Map<String, DevicePluginApi.Device>> latest, Runnable changed) {
        if (!latest.equals(devices)) {
            devices = latest;
            changed.run();
        }
    }

    /** An ID that is listed twice is one device, and healthy only if both entries say so. */
    private static Map<String, DevicePluginApi.Device> byId(DeviceList list) {
        var byId = new TreeMap<String, DevicePluginApi.Device>();
        for (var device : list.getDevicesList()) {
            byId.merge(
                    device.getId(),
                    device,
                    (first, second) -> first.getHealth().equals(HEALTHY) ? second : first);
        }
        byId.remove("");
        return byId;
    }

    /** Empty while the plugin is not connected. */
    Optional<Set<String>> findUnhealthyIds() {
        return devices.map(all ->
                Set.copyOf(
                        Maps.filterValues(all, device -> !device.getHealth().equals(HEALTHY))
                                .keySet()));
    }

    boolean isConnected() {
        return devices.isPresent();
    }

    Map<String, DevicePluginApi.Device> devices() {
        return devices.orElse(Map.of());
    }

    List<String> healthyIds() {
        return devices().values().stream()
                .filter(device -> device.getHealth().equals(HEALTHY))
                .map(DevicePluginApi.Device::getId)
                .toList();
    }

    boolean requiresPreStart() {
        return options.getPreStartRequired();
    }

    /** The result is not validated. */
    List<String> preferred(Set<String> available, Set<String> required, int size)
            throws InterruptedException {
        if (!options.getPreferredAllocationAvailable()) {
            return List.of();
        }
        var choice =
                Choice.newBuilder()
                        .addAllAvailable(available)
                        .addAllMustInclude(required)
                        .setSize(size);
        var request = PreferenceRequest.newBuilder().addContainers(choice).build();
        return call(plugin -> plugin.getPreferredAllocation(request)).getContainersList().stream()
                .flatMap(ids -> ids.getIdsList().stream())
                .toList();
    }

    ContainerResponse allocate(List<String> ids) throws InterruptedException {
        var request =
                IdsByContainer.newBuilder().addContainers(Ids.newBuilder().addAllIds(ids)).build();
        var responses = call(plugin -> plugin.allocate(request)).getContainersList();
        if (responses.size() != 1) {
            throw new DeviceException(
                    "returned " + responses.size() + " responses for one container");
        }
        ContainerEdits.requireValid(responses.getFirst());
        return responses.getFirst();
    }

    void preStart(List<String> ids) throws InterruptedException {
        var _ = call(plugin -> plugin.preStartContainer(Ids.newBuilder().addAllIds(ids).build()));
    }

    private <T> T call(Function<DevicePluginGrpc.DevicePluginBlockingStub, T> method)
            throws InterruptedException {
        return socket.call(DevicePluginGrpc::newBlockingStub, timeout, method);
    }
}
