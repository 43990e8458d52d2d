package io.trireme.operations.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.node.linux.Commands;
import io.trireme.operations.TaskFailedException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Verification and unpacking, with the real dpkg-deb, rpm and tar. */
@Tag("linux")
final class PackageInfoTest {
    @TempDir private Path directory;

    private Path create(PackageFormat format, String edit) throws Exception {
        return new TestPackages(directory).create(format, "two", edit);
    }

    private static void assertRejected(String message, Path file) {
        var failure =
                assertThrows(
                        ConfigException.class, () -> PackageInfo.verify(file, Optional.empty()));
        assertTrue(failure.getMessage().contains(message), failure::getMessage);
    }

    @Test
    void onlyTheOwnerCanChangeAnUnpackedTarball() throws Exception {
        Path file = create(PackageFormat.TARBALL, "chmod 777 root/opt/trireme/lib");

        Path tree =
                PackageFormat.TARBALL.unpack(file, Files.createDirectory(directory.resolve("out")));

        assertEquals(
                PosixFilePermissions.fromString("rwxr-xr-x"),
                Files.getPosixFilePermissions(tree.resolve("lib")));
    }

    @ParameterizedTest
    @EnumSource(PackageFormat.class)
    void wholePackageIsDescribedAndUnpacked(PackageFormat format) throws Exception {
        Path file = create(format, "");

        assertEquals(
                new PackageInfo(
                        format, PackageInfo.sha256(file), Files.size(file), Build.own("two")),
                PackageInfo.verify(file, Optional.empty()));
        Path tree = format.unpack(file, Files.createDirectory(directory.resolve("un packed")));
        assertEquals("two\n", new Commands().run(tree + "/trireme", "server"));
    }

    @ParameterizedTest
    @EnumSource(PackageFormat.class)
    void cutOffOrAlteredPackageIsRejected(PackageFormat format) throws Exception {
        Path file = create(format, "");
        byte[] whole = Files.readAllBytes(file);

        for (int length : List.of(10, whole.length / 2, whole.length - 4)) {
            assertRejected(
                    "is cut off or altered", Files.write(file, Arrays.copyOf(whole, length)));
        }
        whole[whole.length / 2] ^= 1;
        assertRejected("is cut off or altered", Files.write(file, whole));
    }

    @ParameterizedTest
    @EnumSource(PackageFormat.class)
    void packageOfAnEarlierReleaseIsRejected(PackageFormat format) throws Exception {
        assertRejected(
                "no build of Trireme", create(format, "rm root/opt/trireme/lib/build.properties"));
    }

    @Test
    void debWhoseFilesDifferFromItsChecksumsIsNotUnpacked() throws Exception {
        Path file = create(PackageFormat.DEB, "echo >>root/opt/trireme/lib/z.jar");

        var failure =
                assertThrows(
                        TaskFailedException.class, () -> PackageFormat.DEB.unpack(file, directory));

        assertTrue(failure.getMessage().contains("z.jar: FAILED"), failure::getMessage);
    }

    @Test
    void otherFilesAreRejected() throws Exception {
        assertRejected("does not exist", directory.resolve("absent"));
        assertRejected("is not a .deb", Files.writeString(directory.resolve("empty.deb"), ""));
        assertRejected("is not a .deb", Files.writeString(directory.resolve("page.deb"), "<html>"));
    }

    @Test
    void givenDigestMustMatchInAnyCase() throws Exception {
        Path file = create(PackageFormat.TARBALL, "");
        String digest = PackageInfo.sha256(file);

        assertEquals(
                digest,
                PackageInfo.verify(file, Optional.of(digest.toUpperCase(Locale.ROOT) + " "))
                        .sha256());
        assertThrows(
                ConfigException.class, () -> PackageInfo.verify(file, Optional.of("0".repeat(64))));
        assertThrows(ConfigException.class, () -> PackageInfo.verify(file, Optional.of("")));
    }
}
