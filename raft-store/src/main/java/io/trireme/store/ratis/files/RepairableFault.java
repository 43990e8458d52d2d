package io.trireme.store.ratis.files;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

import java.util.Objects;
import java.util.stream.Stream;

/** The faults of a running member that its next start finds again, and can repair. */
public final class RepairableFault {
    private RepairableFault() {}

    /** Whether the member started empty, before its peers could report that it had data. */
    public static boolean isLostData(Throwable fault) {
        return fault instanceof MemberRefusedException refused && refused.isDataLost();
    }

    /** Whether the member's state fails a checksum, or differs from the majority's. */
    public static boolean isDamagedState(Throwable fault) {
        return Stream.iterate(fault, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause ->
                        cause instanceof MemberDiffersException
                                || (cause instanceof RocksDBException e
                                        && e.getStatus() != null
                                        && e.getStatus().getCode() == Status.Code.Corruption));
    }
}
