package io.trireme.node.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The CNI configuration file. It does not name the loopback plugin, because containerd runs that
 * for every pod by itself.
 */
public final class CniConfig {
    public static final String FILE_NAME = "10-trireme.conflist";

    private CniConfig() {}

    /** Writes the file if it differs. It is written in place: containerd misses a renamed file. */
    static void write(PodNetworkConfig config, NetworkPlan plan) throws IOException {
        Path file = Files.createDirectories(config.cniConfigDirectory()).resolve(FILE_NAME);
        byte[] content =
                render(plan.self().podRanges(), plan.mtu(), config.ipamDirectory()).getBytes(UTF_8);
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            Files.write(file, content);
        }
    }

    private static String render(List<IpPrefix> podRanges, int mtu, Path ipamDirectory) {
        ObjectNode list = JsonNodeFactory.instance.objectNode();
        ArrayNode plugins =
                list.put("cniVersion", "1.0.0").put("name", "trireme").putArray("plugins");
        ObjectNode ipam =
                plugins.addObject()
                        .put("type", "bridge")
                        .put("bridge", NetworkPlan.BRIDGE)
                        .put("mtu", mtu)
                        .put("isGateway", true)
                        .put("forceAddress", true)
                        .put("hairpinMode", true)
                        .put("ipMasq", false)
                        .putObject("ipam")
                        .put("type", "host-local")
                        .put("dataDir", ipamDirectory.toAbsolutePath().toString());
        ArrayNode ranges = ipam.putArray("ranges");
        ArrayNode routes = ipam.putArray("routes");
        for (IpPrefix range : podRanges) {
            ranges.addArray().addObject().put("subnet", range.toString());
            routes.addObject().put("dst", range.family() == IpFamily.IPV4 ? "0.0.0.0/0" : "::/0");
        }
        plugins.addObject()
                .put("type", "portmap")
                .putObject("capabilities")
                .put("portMappings", true);
        return list.toPrettyString() + "\n";
    }
}
