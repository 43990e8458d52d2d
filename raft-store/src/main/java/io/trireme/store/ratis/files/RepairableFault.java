package io.trireme.store.ratis.files;

import com.google.common.base.Throwables;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The faults of a running member that its next start finds again, and can repair. */
public final class RepairableFault {
    private RepairableFault() {}

    /** Whether the member started empty, before its peers could report that it had data. */
    public static boolean isLostData(Throwable fault) {
        return fault instanceof MemberRefusedException refused && refused.isDataLost();
    }

    /** Whether the member's state fails a checksum, or differs from the majority's. */
    public static boolean isDamagedState(Throwable fault) {
        return Throwables.getCausalChain(fault).stream()
                .anyMatch(cause ->
                        cause instanceof MemberDiffersException
                                || (cause instanceof RocksDBException e
                                        && e.getStatus() != null
                                        && e.getStatus().getCode() == Status.Code.Corruption));
    }
}
