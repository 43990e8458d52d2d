package io.trireme.node.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;

final class CommandsIT {
    private final Commands commands = new Commands();

    @Test
    void argumentsAreNotInterpreted() throws Exception {
        assertEquals("$HOME; `id` *", commands.run("printf", "%s", "$HOME; `id` *"));
    }

    @Test
    void inputAndOutputMayExceedThePipeBuffer() throws Exception {
        String text = "line\n".repeat(200_000);

        assertEquals(text, commands.run(List.of("cat"), text, Duration.ofSeconds(60)));
    }

    @Test
    void largeInputNeedsNoTemporaryDirectory() throws Exception {
        String text = "line\n".repeat(2000);
        // The JDK reads the property once, at its start, so only Commands sees the change.
        String directory = System.setProperty("java.io.tmpdir", "/proc");
        try {
            assertEquals(text, commands.run(List.of("cat"), text));
        } finally {
            System.setProperty("java.io.tmpdir", directory);
        }
    }

    @Test
    void failureHasTheExitCodeAndTheMessage() {
        assertEquals(
                "cat /no/file exited with code 1: cat: /no/file: No such file or directory",
                failure(() -> commands.run("cat", "/no/file")));
    }

    @Test
    void missingProgramIsNamed() {
        assertEquals(
                "cannot run no-such-program; is it installed and on the PATH?",
                failure(() -> commands.run("no-such-program")));
    }

    @Test
    void programThatHangsFailsAtTheTimeout() {
        assertEquals(
                "sleep 600 did not finish within 50 ms",
                failure(() -> commands.run(List.of("sleep", "600"), "", Duration.ofMillis(50))));
    }

    @Test
    @Tag("root")
    void rejectedNftablesScriptChangesNothing() throws Exception {
        try (var namespace = NetworkNamespace.open()) {
            var nftables = new Nftables(namespace.commands());
            nftables.apply("add table ip first\n");

            String message =
                    failure(() -> nftables.apply("add table ip second\ndelete table ip missing\n"));

            assertTrue(message.contains("missing"), message);
            assertEquals("table ip first\n", namespace.run("nft", "list", "tables"));
        }
    }

    @Test
    @Tag("root")
    void programsAndSocketsOfATestShareItsNamespace() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var namespace = NetworkNamespace.open();
                var socket = namespace.call(() -> new ServerSocket(0, 1, loopback))) {
            List<String> listeners = namespace.run("ss", "-Hltn").lines().toList();

            assertEquals(1, listeners.size());
            assertTrue(listeners.getFirst().contains(":" + socket.getLocalPort()));
        }
    }

    private static String failure(Executable command) {
        return assertThrows(CommandException.class, command).getMessage();
    }
}
