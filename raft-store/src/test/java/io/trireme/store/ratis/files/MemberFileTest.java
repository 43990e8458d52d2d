package io.trireme.store.ratis.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.files.MemberRecord.Mark;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** Later builds must read the texts of this class. */
final class MemberFileTest {
    private static final String DIRECTORY = "0f8fad5b-d9cb-469f-a165-70867728950e";

    /** As release 0.4.0 writes them. */
    private static final Map<String, String> FORMAT_6 =
            Map.of(
                    "member", "trireme-store 6\ncluster blue\nmember server-3\n",
                    "enrollment", DIRECTORY + "\nfounds\ntakes part\n",
                    "enrolled", "the cluster has recorded this data directory\n",
                    "founder", "this member founded its cluster with a build of version 3\n",
                    "repair",
                            """
                            stage=JOINING
                            started=2026-01-02T03:04:05.006Z
                            member=server-3
                            address=[2001:db8::3]:2380
                            client-url=https://server-3.test:2379
                            learner=false
                            operator-changes=4
                            peers=server-1.test:2380,server-2.test:2380
                            """,
                    "recovered", "red\ngreen\n",
                    "retired", "/data/süd has another history\n",
                    "differs", "its hash differs\n",
                    "removed", "it was removed\n");

    private static final String FORMAT_7 =
            """
            trireme-store 7
            cluster blue
            member server-3
            enrollment 0f8fad5b-d9cb-469f-a165-70867728950e
            enrollment founds
            enrollment takes part
            enrolled the cluster has recorded this data directory
            founder this member founded its cluster with a build of version 3
            repair stage=JOINING
            repair started=2026-01-02T03:04:05.006Z
            repair member=server-3
            repair address=[2001:db8::3]:2380
            repair client-url=https://server-3.test:2379
            repair learner=false
            repair operator-changes=4
            repair peers=server-1.test:2380,server-2.test:2380
            recovered red
            recovered green
            retired /data/süd has another history
            differs its hash differs
            removed it was removed
            crc32c b030384e
            """;

    @TempDir private Path root;

    @Test
    void markerFilesAreConvertedWhenTheClusterVersionIsRaised() throws IOException {
        DataFolder folder = folderWith(FORMAT_6);
        MemberRecord before = folder.record();

        folder.recordVersion(ClusterVersion.MEMBER_RECORD);

        assertEquals(Map.of("member", FORMAT_7), files());
        assertEquals(before.marks(), folder.record().marks());
    }

    @Test
    void aRecordHoldsEveryFact() throws IOException {
        MemberRecord record = folderWith(Map.of("member", FORMAT_7)).record();

        assertEquals("blue", record.clusterId());
        assertEquals("server-3", record.member());
        assertEquals(ClusterVersion.MEMBER_RECORD, record.version());
        assertEquals(
                Optional.of(new Enrollment(UUID.fromString(DIRECTORY), false, true)),
                record.enrollment());
        assertTrue(record.isEnrolled());
        assertFalse(record.isFounder(), "its build was an earlier one");
        assertEquals(RepairRecord.Stage.JOINING, record.interruptedRepair().orElseThrow().stage());
        assertEquals(List.of("red", "green"), record.replacedClusterIds());
        assertEquals(Optional.of("/data/süd has another history"), record.find(Mark.RETIRED));
    }

    /** An upgrade can be rolled back until the version is raised. */
    @Test
    void belowThatVersionEachChangeStaysInItsMarkerFile() throws IOException {
        DataFolder folder = folderWith(FORMAT_6);

        folder.record().repair().orElseThrow().enter(RepairRecord.Stage.PROMOTING, folder);
        folder.update(record -> record.without(Mark.DIFFERS));

        var expected = new TreeMap<>(FORMAT_6);
        expected.put("repair", FORMAT_6.get("repair").replace("JOINING", "PROMOTING"));
        expected.remove("differs");
        assertEquals(expected, files());
    }

    @Test
    void markerFilesThatAnInterruptedConversionLeftDoNotCount() throws IOException {
        DataFolder folder = folderWith(FORMAT_6);
        folder.recordVersion(ClusterVersion.MEMBER_RECORD);
        folder.update(record -> record.without(Mark.DIFFERS));

        Files.writeString(root.resolve("differs"), FORMAT_6.get("differs"));

        assertEquals(Optional.empty(), folder.record().find(Mark.DIFFERS));
    }

    @Test
    void aTextCannotPassForAnotherMark() throws IOException {
        DataFolder folder = folderWith(Map.of("member", FORMAT_7));
        String text = "in /a\n\nrecovered blue\r\ncrc32c 0";

        folder.mark(Mark.RETIRED, text);

        assertEquals(Optional.of(text), folder.record().find(Mark.RETIRED));
        assertEquals(List.of("red", "green"), folder.record().replacedClusterIds());
    }

    @Test
    void aFlippedBitOrAMissingEndIsDamage() throws IOException {
        DataFolder folder = folderWith(Map.of("member", FORMAT_7));
        byte[] whole = FORMAT_7.getBytes(UTF_8);
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= (byte) (1 << (at % Byte.SIZE));
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
                // Overwriting would make ext4 write the file to the disk each time.
                Files.delete(root.resolve("member"));
                Files.write(root.resolve("member"), damaged);
                assertThrows(DataFolderException.class, folder::record, "byte " + at);
            }
        }
    }

    @Test
    void aTruncatedMarkerFileIsRejected() throws IOException {
        var files = new TreeMap<>(FORMAT_6);
        files.put("repair", FORMAT_6.get("repair").substring(0, 70));
        files.put("enrollment", DIRECTORY + "\nfounds\n");
        MemberRecord record = folderWith(files).record();

        assertThrows(DataFolderException.class, record::repair);
        assertThrows(DataFolderException.class, record::enrollment);
    }

    private DataFolder folderWith(Map<String, String> files) throws IOException {
        for (var file : files.entrySet()) {
            Files.writeString(root.resolve(file.getKey()), file.getValue());
        }
        return DataFolder.existing(root);
    }

    private Map<String, String> files() throws IOException {
        var files = new TreeMap<String, String>();
        try (var paths = Files.list(root)) {
            for (Path path : paths.toList()) {
                files.put(path.getFileName().toString(), Files.readString(path));
            }
        }
        return files;
    }
}
