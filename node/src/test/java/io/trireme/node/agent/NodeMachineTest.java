package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

final class NodeMachineTest {
    @ParameterizedTest
    @CsvSource({"10.96.0.10, 10.96.0.10", "127.0.0.1,", "::1,"})
    void loopbackAddressIsNotRemovedWithTheClusterDns(String configured, String removed)
            throws IOException {
        assertEquals(
                Optional.ofNullable(removed),
                NodeMachine.findDnsAddress(
                        Optional.of(InetAddress.ofLiteral(configured)), Path.of("/data")));
    }

    @Test
    void onlyMountsInsideTheDataDirectoryAreVolumes() {
        var mountinfo =
                Stream.of("/", "/data", "/data-2/a", "/data/pods/a\\040b", "/data/pods/c\\134")
                        .map(path -> "1 2 0:3 / " + path + " rw - tmpfs tmpfs rw")
                        .toList();
        assertEquals(
                List.of(Path.of("/data/pods/a b"), Path.of("/data/pods/c\\")),
                NodeMachine.mountsBelow(Path.of("/data"), mountinfo));
    }

    @Test
    void podsAndProbesAreRemovedAlthoughListsArePartial() throws InterruptedException {
        var labels =
                new ArrayList<>(
                        List.of("foreign", RuntimeLabels.POD_UID, RuntimeLabels.SANDBOX_PROBE));
        InvocationHandler handler =
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "sandboxes" ->
                                    labels.stream().limit(2).map(NodeMachineTest::sandbox).toList();
                            case "removeSandbox" -> labels.remove(arguments[0]);
                            default -> null;
                        };

        assertTrue(
                NodeMachine.removeSandboxes(Reflection.newProxy(ContainerRuntime.class, handler)));

        assertEquals(List.of("foreign"), labels);
    }

    private static Cri.PodSandbox sandbox(String label) {
        return Cri.PodSandbox.newBuilder().setId(label).putLabels(label, "true").build();
    }
}
