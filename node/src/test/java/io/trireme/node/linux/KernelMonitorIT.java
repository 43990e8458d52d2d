package io.trireme.node.linux;

import static io.trireme.node.network.TestCluster.eventually;

import io.trireme.node.network.TestHost;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

@Tag("root")
final class KernelMonitorIT {
    @Test
    void onlyEmptyChainsAndSysctlsThatAreOffAreReported() throws Exception {
        Set<String> reported = ConcurrentHashMap.newKeySet();
        try (var node = new TestHost("node");
                var kernel = node.monitor()) {
            for (String table : List.of("inet intact", "ip flushed", "ip6 deleted")) {
                node.namespace().run("nft", "table " + table + " { chain rules { accept; }; }");
                kernel.onChainEmpty(table, "rules", () -> reported.add(table));
            }
            for (String name : List.of("ip_default_ttl", "ip_forward")) {
                kernel.onSysctlOff(Path.of("/proc/sys/net/ipv4", name), () -> reported.add(name));
            }

            node.namespace().run("nft", "flush table ip flushed; delete table ip6 deleted");

            eventually()
                    .until(
                            () -> reported,
                            Set.of("ip flushed", "ip6 deleted", "ip_forward")::equals);
        }
    }
}
