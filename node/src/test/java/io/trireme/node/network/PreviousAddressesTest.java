package io.trireme.node.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.json.ObjectCodec;
import io.trireme.node.linux.IpPrefix;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Against the real host-local plugin, which only writes files. */
@Tag("linux")
final class PreviousAddressesTest {
    private static final List<String> RANGES = List.of("10.244.0.0/23", "fd00::/64");

    @TempDir Path directory;

    @Test
    void podsGetTheirAddressesAgainAndOthersContinueTheRotation() throws Exception {
        var previous = new PreviousAddresses(directory.resolve("trireme"));
        List<IpPrefix> ranges =
                RANGES.stream().flatMap(one -> IpPrefix.parse(one).stream()).toList();

        for (var wanted :
                List.of(
                        List.of("10.244.0.9", "fd00::9"),
                        List.of("10.244.1.0", "fd00::100"),
                        List.of("10.244.0.2", "fd00::2"))) {
            var given = new ArrayList<String>();
            previous.create(
                    wanted, ranges, () -> given.addAll(allocate("pod-" + wanted.getFirst())));
            assertEquals(wanted, given);
        }

        assertEquals(List.of("10.244.0.10", "fd00::a"), allocate("new"));
    }

    private List<String> allocate(String sandbox) throws InterruptedException {
        Path plugin =
                Stream.of("/usr/lib/cni", "/opt/cni/bin", "/usr/libexec/cni")
                        .map(bin -> Path.of(bin, "host-local"))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .orElseThrow(
                                () -> new AssertionError("install containernetworking-plugins"));
        var builder = new ProcessBuilder(plugin.toString());
        builder.environment()
                .putAll(
                        Map.of(
                                "CNI_COMMAND",
                                "ADD",
                                "CNI_CONTAINERID",
                                sandbox,
                                "CNI_NETNS",
                                directory.resolve("unused").toString(),
                                "CNI_IFNAME",
                                "eth0",
                                "CNI_PATH",
                                plugin.getParent().toString()));
        try {
            Process process = builder.start();
            try (var input = process.getOutputStream()) {
                input.write(
                        """
                        {"cniVersion":"0.4.0","name":"trireme","ipam":{"type":"host-local","dataDir":"%s",
                         "ranges":[[{"subnet":"%s"}],[{"subnet":"%s"}]]}}
                        """
                                .formatted(directory, RANGES.getFirst(), RANGES.getLast())
                                .getBytes(UTF_8));
            }
            byte[] output = process.getInputStream().readAllBytes();
            assertEquals(0, process.waitFor(), () -> new String(output, UTF_8));
            return ObjectCodec.read(output, JsonNode.class)
                    .path("ips")
                    .valueStream()
                    .map(ip -> ip.path("address").asString().replaceAll("/.*", ""))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
