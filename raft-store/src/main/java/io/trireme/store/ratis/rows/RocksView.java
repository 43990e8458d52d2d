package io.trireme.store.ratis.rows;

import io.trireme.store.Bytes;
import io.trireme.store.core.RowCursor;
import io.trireme.store.core.RowView;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

import java.util.Optional;

/** The rows of a moment, which it lets go of when it is closed. */
final class RocksView implements RowView {
    private final ReadSnapshot.Moment moment;
    private final Runnable onClose;
    private final ReadOptions readOptions;
    private boolean open = true;

    /**
     * @param onClose runs once, when the rows are not read any more
     */
    RocksView(ReadSnapshot.Moment moment, Runnable onClose) {
        this.moment = moment;
        this.onClose = onClose;
        this.readOptions = new ReadOptions().setSnapshot(moment.snapshot());
    }

    @Override
    public Optional<Bytes> find(Bytes row) {
        try {
            return Optional.ofNullable(moment.source().get(readOptions, row.array()))
                    .map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw RocksRows.fault("read", e);
        }
    }

    @Override
    public RowCursor scan(Bytes from, Bytes to) {
        return new RocksCursor(moment, from, to);
    }

    @Override
    public void close() {
        if (open) {
            open = false;
            readOptions.close();
            moment.release();
            onClose.run();
        }
    }
}
