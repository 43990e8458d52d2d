package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

@Tag("minio")
final class S3StorageIT {
    private static final String PASSWORD = "only-for-this-test";

    @TempDir private static Path directory;
    private static TestBucket bucket;

    @BeforeAll
    static void start() throws IOException {
        bucket = new TestBucket(directory, PASSWORD);
    }

    @AfterAll
    static void stop() {
        bucket.close();
    }

    @Test
    void sealedFileMatchesItsDigestAndItsDeletionOnlyHidesIt() throws IOException {
        var key = RecoveryKey.generate();
        byte[] plain = new byte[3 << 20];
        new Random(1).nextBytes(plain);
        try (var storage = Storage.open(bucket.url(PASSWORD).resolve("sealed"))) {
            storage.write(
                    "a",
                    SealedFile.sizeBytes(plain.length),
                    () -> SealedFile.seal(new ByteArrayInputStream(plain), "a", key));
            try (var in = SealedFile.unseal(storage.read("a"), "a", RecoveryKeys.of(key))) {
                assertArrayEquals(plain, in.readAllBytes());
            }
            assertFalse(storage.keepsDeletedFiles());
            storage.delete("a");
            assertTrue(storage.keepsDeletedFiles());
        }
    }

    /** MinIO does not require Content-MD5 as AWS does, but it verifies one that it gets. */
    @Test
    void uploadCarriesTheDigestOfItsContent() throws IOException {
        var random = new Random(1);
        try (var storage = Storage.open(bucket.url(PASSWORD))) {
            var e =
                    assertThrows(
                            IOException.class,
                            () ->
                                    storage.write(
                                            "a",
                                            1,
                                            () ->
                                                    new ByteArrayInputStream(
                                                            new byte[] {(byte) random.nextInt()})));
            assertTrue(e.getMessage().contains("BadDigest"), e::getMessage);
        }
    }

    @Test
    void rejectedUploadOfAnySizeHasTheReason() throws IOException {
        try (var storage = Storage.open(bucket.url("wrong"))) {
            for (int size : List.of(300, 3 << 20, 32 << 20)) {
                var e =
                        assertThrows(
                                IOException.class,
                                () ->
                                        storage.write(
                                                "a",
                                                size,
                                                () -> new ByteArrayInputStream(new byte[size])));
                assertTrue(
                        e.getMessage().contains("SignatureDoesNotMatch"),
                        size + ": " + e.getMessage());
            }
        }
    }

    @Test
    void validationRejectsAWrongKey() {
        var e = assertThrows(ConfigException.class, () -> Archive.validate(bucket.url("wrong")));

        assertTrue(e.getMessage().contains("SignatureDoesNotMatch"), e::getMessage);
    }

    @Test
    void validationAcceptsAPastedKeyAndLeavesNoFile() throws IOException {
        for (String pasted :
                List.of(" \"%s\"", "'%s' \r", "\u00a0%s\u200b", "\u202f\u201c%s\u201d")) {
            Archive.validate(bucket.url(pasted.formatted(PASSWORD)));
        }

        var names = new ArrayList<String>();
        try (var storage = Storage.open(bucket.url(PASSWORD))) {
            storage.list("", (name, _) -> names.add(name));
        }
        assertEquals(List.of(), names);
    }
}
