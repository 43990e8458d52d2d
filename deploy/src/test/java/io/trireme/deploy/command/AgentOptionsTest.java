package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.Amounts;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.run.AgentCommand;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.kubelet.CloudConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

final class AgentOptionsTest {
    private static AgentConfig parse(String... options) throws IOException {
        var common =
                Stream.of(
                        "--server=https://127.0.0.1/,https://[::1]:6443",
                        "--data-dir=data",
                        "--node-name=n",
                        "--node-ip=127.0.0.2");
        String[] arguments = Stream.concat(common, Stream.of(options)).toArray(String[]::new);
        return CommandLine.populateCommand(new AgentOptions(), arguments).config();
    }

    @Test
    void listsAreSplitAtCommas() throws IOException {
        var config =
                parse(
                        "--node-labels=a=1,example.org/b=",
                        "--register-with-taints=gpu=yes:NoSchedule,spot:NoExecute",
                        "--disable=proxy,dns");
        assertEquals(
                List.of(URI.create("https://127.0.0.1:443"), URI.create("https://[::1]:6443")),
                config.join().servers());
        assertEquals(Map.of("a", "1", "example.org/b", ""), config.kubelet().nodeLabels());
        assertEquals(
                List.of(
                        new Taint("NoSchedule", "gpu", null, "yes"),
                        new Taint("NoExecute", "spot", null, null)),
                config.kubelet().taints());
        assertEquals(Set.of(AgentConfig.Part.PROXY, AgentConfig.Part.DNS), config.disabled());
    }

    @Test
    void reservationsAndHardThresholdsAreNotAllocatable() throws IOException {
        var capacity = new Amounts(new TreeMap<>(Map.of("ephemeral-storage", 1000L)));
        var policy =
                parse("--kube-reserved=cpu=200m,memory=1Gi", "--system-reserved=cpu=1")
                        .kubelet()
                        .policy();
        assertEquals(
                Map.of("cpu", 1200L, "memory", 1124L << 20, "ephemeral-storage", 100L),
                policy.unallocatable(capacity).byName());
        assertEquals(
                List.of(),
                parse("--eviction-hard=", "--image-gc-high-threshold=100")
                        .kubelet()
                        .policy()
                        .eviction()
                        .thresholds());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--eviction-hard=memory<1Gi",
                "--eviction-hard=memory.available>1Gi",
                "--eviction-hard=memory.available<101%",
                "--eviction-hard=memory.available<-1",
                "--eviction-hard=memory.available<1GB",
                "--eviction-soft=memory.available<1Gi",
                "--eviction-soft-grace-period=memory.available=30",
                "--eviction-pressure-transition-period=-1s",
                "--kube-reserved=gpu=1",
                "--node-ip=127.0.0.3",
                "--proxy-health-port=65536",
                "--cloud-provider=aws",
                "--image-credential-provider-config=providers.yaml",
                "--system-reserved=cpu=-1",
                "--image-gc-low-threshold=90",
                "--image-maximum-gc-age=1m",
                "--shutdown-grace-period-critical-pods=10s",
                "--allowed-unsafe-sysctls=vm.swappiness",
                "--allowed-unsafe-sysctls=kernel.*"
            })
    void invalidKubeletOptionIsNamed(String option) {
        var failure = assertThrows(ConfigException.class, () -> parse(option));
        assertTrue(failure.getMessage().contains(option.split("=", 2)[0]), failure.getMessage());
    }

    @Test
    void nodeTakesASecondAddressAndCloudSettings() throws IOException {
        var config =
                parse(
                        "--node-ip=127.0.0.2,::1",
                        "--cloud-provider=external",
                        "--provider-id=test://1");
        assertEquals(
                List.of(InetAddress.ofLiteral("127.0.0.2"), InetAddress.ofLiteral("::1")),
                config.nodeAddresses());
        assertEquals(
                new CloudConfig(true, Optional.of("test://1"), List.of()),
                config.kubelet().cloud());
    }

    @Test
    void anyEnabledPartNeedsRoot() throws IOException {
        var config = parse("--disable=kubelet,network,dns");
        AgentCommand.requireRoot(config, 0);
        var failure =
                assertThrows(RejectedException.class, () -> AgentCommand.requireRoot(config, 1000));
        assertTrue(failure.getMessage().startsWith("the agent needs root"));
    }
}
