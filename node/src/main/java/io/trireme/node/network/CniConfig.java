package io.trireme.node.network;

import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The CNI configuration file. It does not name the loopback plugin, because containerd runs that
 * for every pod by itself.
 */
public final class CniConfig {
    public static final String FILE_NAME = "10-trireme.conflist";

    static final String NETWORK = "trireme";

    /** The newest that plugins before 1.0 accept. The file needs nothing newer. */
    private static final String VERSION = "0.4.0";

    private CniConfig() {}

    /** Writes the file if it differs. It is written in place: containerd misses a renamed file. */
    static void write(PodNetworkConfig config, NetworkPlan plan) throws IOException {
        Path file = Files.createDirectories(config.cniConfigDirectory()).resolve(FILE_NAME);
        JsonNode present = read(file);
        ObjectNode wanted = render(plan.self().podRanges(), plan.mtu(), config.ipamDirectory());
        keepChainedPlugins(present.path("plugins"), wanted.withArrayProperty("plugins"));
        if (!wanted.equals(present)) {
            Files.writeString(file, wanted.toPrettyString() + "\n");
        }
    }

    /** Whether the runtime calls no plugins but ours. It uses the first file by name. */
    public static boolean isOnlyNetwork(Path directory) {
        try (var files = Files.newDirectoryStream(directory, "*.{conf,conflist,json}")) {
            for (Path file : files) {
                if (file.getFileName().toString().compareTo(FILE_NAME) < 0) {
                    return false;
                }
            }
            return read(directory.resolve(FILE_NAME)).path("plugins").size() == 2;
        } catch (IOException _) {
            // Then the runtime may be using any configuration.
            return false;
        }
    }

    /** A missing node if the file is missing or incomplete. */
    static JsonNode read(Path file) throws IOException {
        try {
            return ObjectCodec.read(Files.readAllBytes(file), JsonNode.class);
        } catch (NoSuchFileException | MalformedObjectException _) {
            return JsonNodeFactory.instance.missingNode();
        }
    }

    /**
     * Installers such as istio-cni's add their plugin to the list. Each keeps its position, except
     * that the bridge comes first.
     */
    private static void keepChainedPlugins(JsonNode present, ArrayNode wanted) {
        int position = 1;
        for (JsonNode plugin : present) {
            switch (plugin.path("type").asString("")) {
                case "bridge", "" -> {}
                case "portmap" -> position = wanted.size();
                default -> wanted.insert(position++, plugin);
            }
        }
    }

    private static ObjectNode render(List<IpPrefix> podRanges, int mtu, Path ipamDirectory) {
        ObjectNode list = JsonNodeFactory.instance.objectNode();
        ArrayNode plugins =
                list.put("cniVersion", VERSION).put("name", NETWORK).putArray("plugins");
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
        return list;
    }
}
