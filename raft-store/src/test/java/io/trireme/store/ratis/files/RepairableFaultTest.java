package io.trireme.store.ratis.files;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class RepairableFaultTest {
    private static Throwable failedRead(Status.Code code) {
        return new IllegalStateException(
                new RocksDBException(new Status(code, Status.SubCode.None, "a block")));
    }

    @Test
    void onlyCorruptionAndDivergenceAreWorthARestart() {
        assertTrue(RepairableFault.isDamagedState(failedRead(Status.Code.Corruption)));
        assertTrue(RepairableFault.isDamagedState(new MemberDiffersException("differs")));
        assertFalse(RepairableFault.isDamagedState(failedRead(Status.Code.IOError)));
        assertFalse(RepairableFault.isDamagedState(new MemberRemovedException("removed")));
    }
}
