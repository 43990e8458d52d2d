package io.trireme.node.cri;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.cri.v1.Cri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

class ContainerdConfigTest {
    @Test
    void driverIsThatOfTheDefaultRuntime() {
        var config =
                ContainerdConfig.parse(
                        """
                        {"containerd": {"defaultRuntimeName": "crun", "runtimes": {
                          "runc": {"options": null}, "crun": {"options": {"SystemdCgroup": true}}}}}\
                        """);
        assertEquals(Optional.of(Cri.CgroupDriver.SYSTEMD), config.findCgroupDriver());
        assertEquals(Optional.empty(), ContainerdConfig.parse("{}").findCgroupDriver());
    }

    @ParameterizedTest
    @CsvSource({"{\"enableCDI\":false}, true", "{\"enableCDI\":true}, false", "{}, false"})
    void cdiIsOffOnlyIfTheConfigurationSaysSo(String config, boolean disabled) {
        assertEquals(disabled, ContainerdConfig.parse(config).isCdiDisabled());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'binDir':'/a'",
                "'binDir':'/a','binDirs':null",
                "'binDir':'','binDirs':['/a']"
            })
    void pluginDirectoryIsReadFromEitherKey(String keys) {
        var config = ContainerdConfig.parse(("{'cni':{" + keys + "}}").replace('\'', '"'));
        assertEquals(List.of(Path.of("/a")), config.cniPluginDirectories());
    }
}
