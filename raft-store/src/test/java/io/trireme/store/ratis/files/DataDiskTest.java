package io.trireme.store.ratis.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.store.core.Invariant;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.rows.RocksRows;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Files linked to {@code /dev/full} fail as those on a full disk do. */
@Tag("linux")
class DataDiskTest {
    private static final Path FULL = Path.of("/dev/full");

    @TempDir private Path folder;

    private StoreConfig config() {
        Path none = folder.resolve("none.pem");
        return new StoreConfig(
                "c",
                "a",
                Map.of("a", InetSocketAddress.createUnresolved("127.0.0.1", 1)),
                folder.resolve("data"),
                new StoreTls(none, none, none));
    }

    /** A disk of which all is needed, so that it has no room. */
    private DataDisk scarce() {
        return new DataDisk(folder, folder, Long.MAX_VALUE);
    }

    private DataDisk roomy() {
        return new DataDisk(folder, folder, 0);
    }

    @Test
    @Tag("root")
    void spaceIsKnownInAChrootThatIsNoMountPoint() throws Exception {
        String script =
                """
                for path in /*; do
                  if [ -d "$path" ]; then mkdir "$0$path" && mount --rbind "$path" "$0$path"; fi
                done
                exec chroot "$0" "$@"
                """;
        var process =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "--propagation=private",
                                "sh",
                                "-ec",
                                script,
                                folder.toString(),
                                System.getProperty("java.home") + "/bin/java",
                                "-cp",
                                System.getProperty("java.class.path"),
                                RootSize.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, process.waitFor(), output);
        assertTrue(output.contains("size " + roomy().space().sizeBytes()), output);
    }

    static final class RootSize {
        public static void main(String[] arguments) {
            System.out.println("size " + DataDisk.of(Path.of("/")).space().sizeBytes());
        }
    }

    @Test
    void startWithoutRoomNamesTheDiskBeforeAnythingIsTouched() throws IOException {
        var full = assertThrows(DiskFullException.class, scarce()::requireRoom);
        String disk = Files.getFileStore(folder).toString();
        assertTrue(full.getMessage().startsWith("the disk of " + folder), full.getMessage());
        assertTrue(full.getMessage().contains(disk), full.getMessage());
        // The folder is made by the start itself.
        DataDisk.of(config().dataFolder()).space();
        assertTrue(Files.notExists(config().dataFolder()));
    }

    @Test
    void folderThatCannotBeClaimedIsNotCalledDamaged() throws IOException {
        Path data = Files.createDirectory(config().dataFolder());
        Files.createDirectories(data.resolve("member.new/obstacle"));
        var failure = assertThrows(DataFolderException.class, () -> DataFolder.open(config()));
        assertTrue(scarce().findFull(failure).isPresent(), failure.toString());
    }

    @Test
    void stateThatCannotBeWrittenIsNotCalledDamaged() throws IOException {
        Path state = Files.createDirectory(folder.resolve("state"));
        Files.createSymbolicLink(state.resolve("000001.dbtmp"), FULL);
        var failure =
                assertThrows(
                        DataFolderException.class,
                        () -> RocksRows.open(state, folder.resolve("native"), StoreLimits.DEFAULT));
        assertTrue(roomy().findFull(failure).isPresent(), failure.toString());
    }

    @Test
    void damageIsBlamedOnTheDiskOnlyWithoutRoom() throws IOException {
        var damaged = new DataFolderException("damaged", new IOException("checksum mismatch"));
        assertTrue(roomy().findFull(damaged).isEmpty());
        assertTrue(scarce().findFull(damaged).isPresent());
        var broken = new Invariant.BrokenInvariantException("revisions grow");
        assertTrue(scarce().findFull(broken).isEmpty());
    }

    @Test
    void shortfallLeavesTheRoomThatAMemberNeeds() throws IOException {
        long size = roomy().space().sizeBytes();
        assertEquals(0, roomy().shortfallBytes(1));
        assertTrue(roomy().shortfallBytes(size + 1) > 0);
        assertTrue(new DataDisk(folder, folder, size).shortfallBytes(1) > 0);
    }
}
