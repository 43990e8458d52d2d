package io.trireme.protection.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipFile;

final class SnapshotFileTest {
    @TempDir private Path directory;

    private void assertDamaged(byte[] snapshot) {
        var error =
                assertThrows(ConfigException.class, () -> TestSnapshots.keys(snapshot, directory));
        assertTrue(error.getMessage().contains("damaged: "), error.getMessage());
    }

    @Test
    void deletedKeyIsLeftOut() throws IOException {
        assertEquals(
                List.of("b"),
                TestSnapshots.keys(TestSnapshots.zip(TestSnapshots.database()), directory));
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, 1, 2})
    void leafWithTooLowACountIsDamaged(byte count) {
        byte[] database = TestSnapshots.database();
        database[TestSnapshots.LEAF + 10] = count;

        assertDamaged(database);
    }

    @Test
    void zipThatClaimsMoreBytesThanItHasIsDamaged() throws IOException {
        var zip =
                ByteBuffer.wrap(TestSnapshots.zip(TestSnapshots.database()))
                        .order(ByteOrder.LITTLE_ENDIAN);
        int entry = zip.getInt(zip.capacity() - ZipFile.ENDHDR + ZipFile.ENDOFF);

        assertDamaged(zip.putInt(entry + ZipFile.CENLEN, 1 << 20).array());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void rootPageWhoseCountBecameZeroIsDamaged(int page) {
        byte[] database = TestSnapshots.database();
        database[page * TestSnapshots.PAGE_BYTES + 10] = 0;

        assertDamaged(database);
    }
}
