package io.trireme.controllers.device;

import static io.trireme.api.kinds.Fields.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.json.ObjectCodec;

import tools.jackson.databind.JsonNode;

import java.util.stream.Collectors;

/** Objects of the driver {@code d.io} and the namespace {@code shop}, from YAML's flow style. */
public final class TestDevices {
    public static final String ONE_GPU = "requests: [{name: r, exactly: {deviceClassName: gpu}}]";

    private TestDevices() {}

    public static JsonNode tree(String yaml) {
        return YamlTrees.parse(yaml.getBytes(UTF_8)).value();
    }

    public static <T> T object(Class<T> type, String name, String spec) {
        String namespace = Namespaced.class.isAssignableFrom(type) ? ", namespace: shop" : "";
        return ObjectCodec.fromTree(
                tree("{metadata: {name: %s%s}, spec: {%s}}".formatted(name, namespace, spec)),
                type);
    }

    public static DeviceClass gpuClass(String spec) {
        return object(DeviceClass.class, "gpu", spec);
    }

    /** The only slice of a pool that is named after its node. */
    public static ResourceSlice slice(String node, String devices) {
        return object(
                ResourceSlice.class,
                node,
                "driver: d.io, nodeName: %s, pool: {name: %1$s, resourceSliceCount: 1}, devices: [%s]"
                        .formatted(node, devices));
    }

    public static ResourceClaim claim(String name, String devices) {
        return object(ResourceClaim.class, name, "devices: {" + devices + "}");
    }

    /** The allocated devices as {@code REQUEST=DEVICE}. */
    public static String devicesOf(ResourceClaim claim) {
        return claim.results().stream()
                .map(result -> text(result, "request") + "=" + text(result, "device"))
                .collect(Collectors.joining(" "));
    }
}
