package io.trireme.store.ratis.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class RepairRecordTest {
    /** Later builds must read this text. */
    private static final String STORED =
            """
            stage=JOINING
            started=2026-01-02T03:04:05.006Z
            member=server-3
            address=[2001:db8::3]:2380
            client-url=https://server-3.test:2379
            learner=false
            operator-changes=4
            peers=server-1.test:2380,server-2.test:2380
            """;

    @TempDir private Path root;

    private DataFolder folderWith(String text) throws IOException {
        Files.createFile(root.resolve("member"));
        Files.writeString(root.resolve("repair"), text);
        return DataFolder.existing(root);
    }

    @Test
    void storedRecordKeepsEveryFieldInItsNextStage() throws IOException {
        DataFolder folder = folderWith(STORED);

        RepairRecord.find(folder).orElseThrow().enter(RepairRecord.Stage.PROMOTING, folder);

        assertEquals(
                STORED.replace("JOINING", "PROMOTING"), Files.readString(root.resolve("repair")));
    }

    @Test
    void truncatedRecordIsRejected() throws IOException {
        DataFolder folder = folderWith(STORED.substring(0, 70));

        assertThrows(DataFolderException.class, () -> RepairRecord.find(folder));
    }
}
