package io.trireme.node.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.json.ObjectCodec;
import io.trireme.node.linux.IpPrefix;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class CniConfigTest {
    @TempDir Path directory;

    private Path file() {
        return directory.resolve(CniConfig.FILE_NAME);
    }

    private JsonNode sync(int mtu) throws IOException {
        var self =
                new NodeNetwork(
                        "n1",
                        "",
                        List.of(IpPrefix.parse("10.244.1.0/24").orElseThrow()),
                        List.of(),
                        false,
                        NodeEncryption.of(Map.of()));
        CniConfig.write(
                new PodNetworkConfig(directory, directory),
                new NetworkPlan(
                        self,
                        "eth0",
                        mtu,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        List.of()));
        return ObjectCodec.read(Files.readAllBytes(file()), JsonNode.class);
    }

    @Test
    void chainedPluginsStayAndCauseNoWrite() throws IOException {
        JsonNode edited = sync(1450);
        edited.withArrayProperty("plugins").insertObject(1).put("type", "tuning");
        edited.withArrayProperty("plugins")
                .addObject()
                .put("type", "istio-cni")
                .put("ambient_enabled", true);
        Files.writeString(file(), edited.toString());

        sync(1450);
        assertEquals(edited.toString(), Files.readString(file()));
        assertEquals(edited.toString().replace(":1450", ":1400"), sync(1400).toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "{", "null", "{\"plugins\":[1,{\"type\":\"bridge\"},{\"type\":[]}]}"})
    void damagedFileIsRestored(String content) throws IOException {
        JsonNode intact = sync(1450);
        Files.writeString(file(), content);
        assertEquals(intact, sync(1450));
    }

    @Test
    void chainedPluginOrEarlierFileIsAnotherNetwork() throws IOException {
        assertFalse(CniConfig.isOnlyNetwork(directory));
        JsonNode list = sync(1450);
        Files.createFile(directory.resolve("99-loopback.conf"));
        assertTrue(CniConfig.isOnlyNetwork(directory));

        Path earlier = Files.createFile(directory.resolve("00-multus.conf"));
        assertFalse(CniConfig.isOnlyNetwork(directory));
        Files.delete(earlier);
        list.withArrayProperty("plugins").addObject().put("type", "istio-cni");
        Files.writeString(file(), list.toString());
        assertFalse(CniConfig.isOnlyNetwork(directory));
    }
}
