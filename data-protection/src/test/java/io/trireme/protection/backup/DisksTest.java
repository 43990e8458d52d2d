package io.trireme.protection.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.protection.backup.Disks.Volume;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class DisksTest {
    @TempDir private Path root;

    @ParameterizedTest
    @CsvSource({
        "another disk, ext4, 8:17, true",
        "a logical volume on another disk, ext4, 253:1, true",
        "a file server, nfs4, 0:50, true",
        "the same file system, ext4, 8:1, false",
        "another partition, ext4, 8:2, false",
        "a logical volume on the same disk, ext4, 253:0, false",
        "a loop device, ext4, 7:0, false",
        "memory, tmpfs, 0:30, false"
    })
    void copyIsApartOnlyOnOtherHardware(String name, String type, String device, boolean apart)
            throws IOException {
        device("8:0", "sda", "device");
        device("8:1", "sda/sda1", "partition");
        device("8:2", "sda/sda2", "partition");
        device("8:16", "sdb", "device");
        device("8:17", "sdb/sdb1", "partition");
        device("7:0", "loop0", "slaves");
        device("253:0", "dm-0", "slaves");
        device("253:1", "dm-1", "slaves");
        Files.createSymbolicLink(root.resolve("dm-0/slaves/sda2"), root.resolve("sda/sda2"));
        Files.createSymbolicLink(root.resolve("dm-1/slaves/sdb1"), root.resolve("sdb/sdb1"));

        assertEquals(
                apart,
                new Disks(root).areApart(new Volume(type, device), new Volume("ext4", "8:1")),
                name);
    }

    @Test
    void directoryIsNotApartFromItsParent() throws IOException {
        Path backups = Files.createDirectory(root.resolve("backups"));

        assertFalse(Disks.SYSTEM.areApart(Volume.of(backups), Volume.of(root)));
    }

    private void device(String number, String path, String entry) throws IOException {
        Files.createDirectories(root.resolve(path).resolve(entry));
        Path links = Files.createDirectories(root.resolve("dev/block"));
        Files.createSymbolicLink(links.resolve(number), root.resolve(path));
    }
}
