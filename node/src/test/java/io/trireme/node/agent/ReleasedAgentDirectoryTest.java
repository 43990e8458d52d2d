package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.common.pem.Pem;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** An upgraded agent must find all that it needs to start without a token and without a server. */
@ParameterizedClass
@ValueSource(strings = {"0.2.0", "0.3.0", "0.4.0"})
final class ReleasedAgentDirectoryTest {
    @Parameter String release;

    private DataDirectory directory;

    @BeforeEach
    void unpack(@TempDir Path root) throws IOException {
        directory = DataDirectory.open(root);
        try (var zip =
                        FileSystems.newFileSystem(
                                Path.of("src/test/resources/released", release, "agent.zip"));
                var files = Files.walk(zip.getPath("agent"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = root.resolve(file.toString());
                Files.createDirectories(copy.getParent());
                Files.write(copy, Files.readAllBytes(file));
            }
        }
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    @Test
    void certificatesAreStillThisNodes() throws IOException, GeneralSecurityException {
        var ca = directory.find(TrustStore.CA_FILE, Pem::certificates).orElseThrow();
        for (var wanted :
                List.of(
                        NodeCertificate.client("node-1"),
                        NodeCertificate.serving("node-1", InetAddress.ofLiteral("172.30.0.101")))) {
            Credential stored = directory.find(wanted.fileName(), Credential::parse).orElseThrow();

            assertTrue(wanted.matches(stored.certificate()), wanted::toString);
            stored.certificate().verify(ca.getFirst().getPublicKey());
            assertTrue(keyMatches(stored), wanted::toString);
        }
    }

    @Test
    void serversAreKnown() throws IOException {
        assertTrue(
                ApiServers.load(List.of(), directory, new Random(1))
                        .hasAddress(InetAddress.ofLiteral("172.30.0.11")));
    }

    @Test
    void followedHistoryIsReadUnchangedWhereItWasRecorded() throws IOException {
        assertEquals(
                directory.find(FollowedHistory.FILE, HexFormat.of()::formatHex),
                directory
                        .find(FollowedHistory.FILE, FollowedHistory::parse)
                        .map(history -> HexFormat.of().formatHex(history.bytes())));
    }

    private static boolean keyMatches(Credential credential) throws GeneralSecurityException {
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(credential.key());
        byte[] signed = signature.sign();
        signature.initVerify(credential.certificate().getPublicKey());
        return signature.verify(signed);
    }
}
