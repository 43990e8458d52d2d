package io.trireme.config.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.CertificateAuthority.Subject;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

final class CertificateFilesTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir private Path directory;
    private CertificateAuthority ca;
    private CertificateFiles files;
    private CertificateRenewal renewal;

    @BeforeEach
    void issueFirst() throws IOException {
        ca = CertificateAuthority.openOrCreate(directory, "ca", NOW);
        files = CertificateFiles.of(directory, "server");
        renewal = new CertificateRenewal(CertificateFiles.of(directory, "ca"), files);
        issue("first");
    }

    @Test
    void concurrentWritersKeepEachOthersNames() throws Exception {
        var expected = new TreeSet<>(Set.of("first"));
        var writers = new ArrayList<Callable<Issued>>();
        for (String name : List.of("a", "b", "c", "d")) {
            writers.add(() -> issue("issued-" + name));
            writers.add(() -> renewal.renew(List.of("renewed-" + name), NOW));
            expected.addAll(List.of("issued-" + name, "renewed-" + name));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(writers)) {
                result.get();
            }
        }
        var certificate = PemFiles.readCertificate(files.certificate());
        assertEquals(expected, CertificateAuthority.addressesOf(certificate));
        assertTrue(PemFiles.belongTogether(certificate, PemFiles.readPrivateKey(files.key())));
    }

    @Test
    void aCertificateWhoseKeyWasDeletedKeepsItsNames() throws IOException {
        Files.delete(files.key());
        assertEquals(List.of("second", "first"), issue("second").names());
    }

    @Test
    void aLockFileThatIsALinkIsNotFollowed() throws IOException {
        Path target = directory.resolve("other");
        Files.delete(directory.resolve(".lock"));
        Files.createSymbolicLink(directory.resolve(".lock"), target);
        assertThrows(IOException.class, () -> renewal.renew(List.of(), NOW));
        assertFalse(Files.exists(target));
    }

    private Issued issue(String name) throws IOException {
        return ca.issue(
                directory,
                "server",
                new Subject("server", List.of(), List.of(name), true, false),
                NOW);
    }
}
