package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

final class SegmentReaderTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(
            ints = {
                PlainBlocks.COUNT,
                PlainBlocks.KEYS,
                PlainBlocks.KEYS + 4,
                PlainBlocks.VALUES,
                PlainBlocks.VALUES + 4
            })
    void wrongCountOrSizeWithACorrectChecksumIsDamage(int position) throws IOException {
        for (int value : List.of(-1, 1, Integer.MAX_VALUE)) {
            byte[] block = ByteBuffer.wrap(PlainBlocks.sample()).putInt(position, value).array();

            assertThrows(DamagedFileException.class, () -> PlainBlocks.read(block, directory));
        }
    }

    @Test
    void blockThatCompressesBestIsValid() throws IOException {
        var revision = new Revision(2);
        var zeros =
                new KeyValue(Bytes.utf8("a"), Bytes.wrap(new byte[4 << 20]), revision, revision, 1);
        var change =
                new ChangeHistory.Change(zeros.key(), revision, Instant.EPOCH, Optional.of(zeros));

        assertTrue(
                Block.parse(
                                PlainBlocks.encode(
                                        1,
                                        2,
                                        Instant.EPOCH,
                                        List.of(new ArchivedChange(change, 0))))
                        .isPresent());
    }
}
