package io.trireme.deploy.command.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16LE;

import io.trireme.config.ConfigException;
import io.trireme.deploy.command.MachineRun;
import io.trireme.node.agent.NodeMachine;
import io.trireme.operations.join.JoinToken;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class JoinCommandTest {
    @TempDir Path directory;

    @Test
    void tokenFileMayBeSavedOnWindows() throws Exception {
        String token = "abcdef.0123456789abcdef." + "0".repeat(64);
        Path file =
                Files.writeString(directory.resolve("token"), "\uFEFF" + token + "\r\n", UTF_16LE);
        assertEquals(token, JoinToken.parse(JoinCommand.readToken(file)).text());
    }

    @Test
    void missingTokenFileIsNamed() {
        Path file = directory.resolve("token");
        var thrown = assertThrows(ConfigException.class, () -> JoinCommand.readToken(file));
        assertEquals("the token file " + file + " does not exist", thrown.getMessage());
    }

    @Test
    void agentBesideAnotherKubeletLeavesItsPodsAlone() throws Exception {
        Path logs = Files.createDirectory(directory.resolve("default_web_1-2-3-4-5"));
        var agent =
                MachineRun.parseAgent(
                        List.of(
                                "--server=https://127.0.0.1:1",
                                "--data-dir=" + directory.resolve("agent"),
                                "--node-name=a",
                                "--node-ip=127.0.0.1",
                                "--disable=kubelet",
                                "--container-runtime-endpoint=unix://"
                                        + directory.resolve("cri.sock"),
                                "--pod-logs-dir=" + directory));

        new NodeMachine(agent).removePods();

        assertTrue(Files.exists(logs));
    }
}
