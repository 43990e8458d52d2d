package io.trireme.operations.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class PackageCacheTest {
    @TempDir private Path directory;
    private List<String> awaited = List.of();
    private List<String> keep = List.of();

    private PackageCache cache;

    @BeforeEach
    void start() {
        cache = new PackageCache(directory, () -> awaited);
    }

    private static String digest(String text) {
        return Hashing.sha256().hashString(text, UTF_8).toString();
    }

    private boolean write(String whole, long offset, String part) throws IOException {
        return cache.write(digest(whole), whole.length(), offset, part.getBytes(UTF_8), keep);
    }

    private String read(String whole) throws IOException {
        return new String(cache.read(digest(whole), 0), UTF_8);
    }

    @Test
    void packageIsServedOnceItIsCompleteAlthoughPartsWereRepeated() throws IOException {
        assertFalse(write("abcdef", 0, "ab"));
        assertFalse(write("abcdef", 2, "cd"));
        assertFalse(write("abcdef", 2, "cd"));
        assertThrows(RejectedException.class, () -> read("abcdef"));

        assertTrue(write("abcdef", 4, "ef"));

        assertEquals("abcdef", read("abcdef"));
        assertTrue(write("abcdef", 4, "ef"));
        assertFalse(write("abcdef", 0, "ab"));
        assertEquals("abcdef", read("abcdef"));
    }

    @Test
    void partsAreHashedAsTheyArriveAlsoAfterARestart() throws IOException {
        assertFalse(write("abcdefgh", 0, "XX"));
        assertFalse(write("abcdefgh", 2, "cd"));
        assertFalse(write("abcdefgh", 0, "ab"));
        assertEquals(0, cache.hashedBytes());
        assertFalse(write("abcdefgh", 2, "cd"));
        assertEquals(2, cache.hashedBytes());
        start();
        assertFalse(write("abcdefgh", 4, "ef"));
        assertEquals(4, cache.hashedBytes());
        assertTrue(write("abcdefgh", 6, "gh"));
    }

    @Test
    void damageInALaterPartIsRepaired() throws IOException {
        assertTrue(write("abcdef", 0, "abcdef"));
        Files.writeString(directory.resolve(digest("abcdef")), "abcXef");

        assertFalse(write("abcdef", 0, "ab"));
        assertFalse(write("abcdef", 2, "cd"));
        assertThrows(RejectedException.class, () -> read("abcdef"));
        assertTrue(write("abcdef", 4, "ef"));
        assertEquals("abcdef", read("abcdef"));
    }

    @Test
    void gapsExcessOtherContentAndOtherNamesAreRejected() {
        assertThrows(RejectedException.class, () -> write("abcd", 2, "cd"));
        assertThrows(ConfigException.class, () -> write("abcd", 0, "abcde"));
        assertThrows(RejectedException.class, () -> write("abcd", 0, "abcX"));
        assertThrows(RejectedException.class, () -> read("abcd"));
        assertThrows(ConfigException.class, () -> cache.read("../store", 0));
        assertThrows(
                ConfigException.class,
                () -> cache.write(digest("a"), PackageInfo.BYTES_MAX + 1, 0, new byte[1], keep));
    }

    @Test
    void uploadReplacesAllButTheAwaitedPackageAndADamagedCopyOfItself() throws IOException {
        assertTrue(write("one", 0, "one"));
        awaited = List.of(digest("one"));
        assertTrue(write("two", 0, "two"));
        assertTrue(write("three", 0, "three"));
        Files.writeString(directory.resolve(digest("three")), "tree");
        assertTrue(write("three", 0, "three"));

        assertEquals("one", read("one"));
        assertThrows(RejectedException.class, () -> read("two"));
        assertEquals("three", read("three"));
    }

    @Test
    void packagesOfOneUpgradeAreKeptTogether() throws IOException {
        assertTrue(write("old", 0, "old"));
        keep = List.of(digest("amd64"), digest("arm64"));
        assertTrue(write("amd64", 0, "amd64"));
        assertTrue(write("arm64", 0, "arm64"));

        assertEquals("amd64", read("amd64"));
        assertEquals("arm64", read("arm64"));
        assertThrows(RejectedException.class, () -> read("old"));
    }
}
