package io.trireme.node.network;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The runtime's records of the sandboxes on the pod network, in libcni's format {@code cniCacheV1}.
 * A record is written after all plugins have added the sandbox, and deleted after all have removed
 * it. For one thread.
 */
final class CniCache {
    private final Path directory;
    private Map<Path, Attachment> known = Map.of();

    /**
     * A sandbox's attachment. It may be left from before a reboot; then its device does not exist.
     *
     * @param device the node's end of the veth pair
     * @param mac of the pod's end
     * @param portmapInput what the runtime has passed to portmap; empty without host ports
     */
    record Attachment(
            String sandboxId,
            String namespace,
            String device,
            Optional<String> mac,
            List<InetAddress> addresses,
            Optional<String> portmapInput) {
        List<IpFamily> families() {
            return addresses.stream().map(IpFamily::of).toList();
        }
    }

    CniCache(Path directory) {
        this.directory = directory;
    }

    List<Attachment> list() throws IOException {
        var present = new TreeMap<Path, Attachment>();
        if (Files.isDirectory(directory)) {
            try (var files = Files.newDirectoryStream(directory, CniConfig.NETWORK + "-*")) {
                for (Path file : files) {
                    Optional<Attachment> found =
                            known.containsKey(file)
                                    ? Optional.of(known.get(file))
                                    : parse(CniConfig.read(file));
                    found.ifPresent(attachment -> present.put(file, attachment));
                }
            }
        }
        known = present;
        return List.copyOf(present.values());
    }

    private static Optional<Attachment> parse(JsonNode record) {
        if (!record.path("networkName").asString("").equals(CniConfig.NETWORK)) {
            return Optional.empty();
        }
        JsonNode result = record.path("result");
        Optional<String> mac =
                result.path("interfaces")
                        .valueStream()
                        .filter(device -> !device.path("sandbox").asString("").isEmpty())
                        .map(device -> device.path("mac").asString(""))
                        .filter(text -> text.matches("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}"))
                        .findFirst();
        List<InetAddress> addresses =
                result.path("ips").findValuesAsString("address").stream()
                        .flatMap(cidr -> IpPrefix.parseAddress(cidr.split("/", 2)[0]).stream())
                        .toList();
        return result.path("interfaces").findValuesAsString("name").stream()
                .filter(name -> name.matches("veth\\p{XDigit}+"))
                .findFirst()
                .map(device ->
                        new Attachment(
                                record.path("containerId").asString(""),
                                result.path("interfaces").findPath("sandbox").asString(""),
                                device,
                                mac,
                                addresses,
                                portmapInput(record)));
    }

    private static Optional<String> portmapInput(JsonNode record) {
        JsonNode mappings = record.path("capabilityArgs").path("portMappings");
        if (mappings.isEmpty()) {
            return Optional.empty();
        }
        ObjectNode input = JsonNodeFactory.instance.objectNode();
        input.put("type", "portmap").put("name", CniConfig.NETWORK);
        input.put("cniVersion", record.path("result").path("cniVersion").asString(""));
        input.set("prevResult", record.path("result"));
        input.putObject("runtimeConfig").set("portMappings", mappings);
        return Optional.of(input.toString());
    }
}
