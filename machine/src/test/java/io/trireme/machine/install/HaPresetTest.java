package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

final class HaPresetTest {
    @ParameterizedTest
    @CsvSource({
        "'', api-virtual-ip=192.0.2.10, holds 192.0.2.10",
        "lb.example, '', --server https://lb.example:6443",
        "'', tls-san=lb.example, --server https://lb.example:6443",
        "lb.example, node-failover=fast, silent for 10 s",
        "lb.example, default-unreachable-toleration-seconds=20, silent for 28 s"
    })
    void presetIsSharedWithJoiningServersAndDescribed(String name, String setting, String expected)
            throws IOException {
        MachineSpec ha = HaPreset.apply(spec(name, setting));

        assertEquals(
                "fast",
                ServerSettings.chosen(ha)
                        .validate()
                        .backups()
                        .clusterSettings()
                        .get("node-failover"));
        assertTrue(HaPreset.describe(ha).contains(expected), HaPreset.describe(ha));
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', add --virtual-ip",
        "192.0.2.11, '', or --tls-san",
        "lb.example, node-failover=standard, --set node-failover",
        "lb.example, backup-interval=0s, --set backup-interval",
        "lb.example, disable-scheduler=true, --set disable-scheduler"
    })
    void choiceThatLowersTheLevelIsRejected(String name, String setting, String expected) {
        var e = assertThrows(ConfigException.class, () -> HaPreset.apply(spec(name, setting)));
        assertTrue(e.getMessage().contains(expected), e.getMessage());
    }

    @Test
    void onlyThePresetDeclaresACertificateNameToBeALoadBalancer() throws IOException {
        MachineSpec plain = spec("lb.example", "node-failover=fast");
        MachineSpec ha = HaPreset.apply(plain);

        assertFalse(ServerSettings.chosen(plain).validate().virtualIp().loadBalanced());
        assertTrue(ServerSettings.chosen(ha).validate().virtualIp().loadBalanced());
        assertEquals(plain.options(), ha.options());
    }

    @Test
    void existingClusterIsToldTheSetting(@TempDir Path root) throws IOException {
        var files = new MachineFiles(root);
        MachineSpec plain = spec("lb.example", "");
        new InstallRecord("init", plain.options(), "").write(files);
        var again = new InstallRecord("init", HaPreset.apply(plain).options(), "");

        var e = assertThrows(RuntimeException.class, () -> again.isNew(files));
        assertTrue(
                e.getMessage().contains("`trireme config set node-failover=fast`"), e.getMessage());
    }

    private static MachineSpec spec(String name, String setting) {
        var settings = new TreeMap<String, String>();
        if (!setting.isEmpty()) {
            String[] parts = setting.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return new MachineSpec(
                "one",
                "192.0.2.11",
                true,
                true,
                name.isEmpty() ? List.of() : List.of(name),
                settings,
                List.of());
    }
}
