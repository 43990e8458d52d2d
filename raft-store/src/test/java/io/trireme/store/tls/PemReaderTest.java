package io.trireme.store.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_16;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;

import javax.net.ssl.SSLException;

class PemReaderTest {
    @TempDir private Path directory;

    private Path write(String type, byte[] content) throws Exception {
        String text =
                "-----BEGIN %s-----\r\n%s\r\n-----END %1$s-----\r\n"
                        .formatted(type, Base64.getMimeEncoder().encodeToString(content));
        return Files.writeString(directory.resolve("file.pem"), text + text, UTF_16);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "Ed25519", "Ed448", "RSASSA-PSS"})
    void readsTheFirstKeyOfAFileSavedOnWindows(String algorithm) throws Exception {
        var key = KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPrivate();

        assertEquals(key, PemReader.key(write("PRIVATE KEY", key.getEncoded())));
    }

    @Test
    void errorNamesTheFileAndWhatItLacks() throws Exception {
        Path file = write("CERTIFICATE", new byte[] {0x30, 9, 1});

        assertEquals(
                file + " has no PRIVATE KEY block",
                assertThrows(SSLException.class, () -> PemReader.key(file)).getMessage());
        assertEquals(
                file + " has an unreadable certificate",
                assertThrows(SSLException.class, () -> PemReader.certificates(file)).getMessage());
    }
}
