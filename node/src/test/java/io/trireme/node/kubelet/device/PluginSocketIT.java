package io.trireme.node.kubelet.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.node.kubelet.plugin.PluginSocket;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration.InfoRequest;
import io.trireme.node.kubelet.plugin.v1.RegistrationGrpc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

@Tag("linux")
final class PluginSocketIT {
    /** A DRA driver with rolling updates puts its pod's UID into the name. */
    @Test
    void socketIsReachedWhenItsPathIsTooLongForAnAddress(@TempDir Path root) throws Exception {
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        var plugin = new PluginSocket(root.resolve("short"), loops);
        try (var _ = new TestRegistrar(root, plugin, "DRAPlugin", "test.io", "v1")) {
            Path bound = root.resolve("plugins_registry/short");
            var socket = new PluginSocket(Files.move(bound, root.resolve("x".repeat(108))), loops);

            var info =
                    socket.call(
                            RegistrationGrpc::newBlockingStub,
                            Duration.ofMinutes(1),
                            stub -> stub.getInfo(InfoRequest.getDefaultInstance()));

            assertEquals("test.io", info.getName());
            assertTrue(socket.isListening());
        } finally {
            loops.shutdownGracefully().sync();
        }
    }
}
