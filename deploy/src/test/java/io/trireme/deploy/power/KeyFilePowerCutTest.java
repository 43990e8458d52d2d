package io.trireme.deploy.power;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.disk.PowerCutDisk;
import io.trireme.config.pki.EncryptionKey;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

@Tag("root")
final class KeyFilePowerCutTest {
    /** More than a rotation performs, so that some cuts come after it. */
    private static final int OPERATIONS = 12;

    private final List<EncryptionKey> keys =
            List.of(EncryptionKey.generate(), EncryptionKey.generate());

    @Test
    void rotationThatIsCutAnywhereLosesNoKeyInUse(@TempDir Path root) throws IOException {
        Path file = EncryptionKey.file(root.resolve("etc/pki"));
        int finished = 0;
        for (int seed = 0; seed < 8 * OPERATIONS; seed++) {
            try (var disk = PowerCutDisk.mount(root)) {
                EncryptionKey.addAll(file, keys.subList(0, 1));
                boolean added = addUntilCut(disk, file, seed % OPERATIONS);

                disk.restore(seed);

                List<EncryptionKey> found = EncryptionKey.readAll(file);
                assertEquals(added || found.size() > 1 ? keys : keys.subList(0, 1), found);
                finished += added ? 1 : 0;
            }
        }
        assertTrue(finished > 0);
    }

    private boolean addUntilCut(PowerCutDisk disk, Path file, int operations) throws IOException {
        var left = new AtomicInteger(operations);
        var cut = disk.cutBefore(_ -> left.getAndDecrement() == 0);
        try {
            EncryptionKey.addAll(file, keys);
            return true;
        } catch (IOException e) {
            if (!cut.isDone()) {
                throw e;
            }
            return false;
        }
    }
}
