package io.trireme.store.ratis.rows;

import io.trireme.store.Bytes;
import io.trireme.store.core.RowCursor;
import io.trireme.store.core.RowView;

import java.util.Optional;

/** One reader's use of a snapshot, which it releases when it is closed. */
final class RocksView implements RowView {
    private final ReadSnapshot snapshot;
    private final Runnable onClose;
    private boolean open = true;

    /**
     * @param onClose runs once, when the rows are not read any more
     */
    RocksView(ReadSnapshot snapshot, Runnable onClose) {
        this.snapshot = snapshot;
        this.onClose = onClose;
    }

    @Override
    public Optional<Bytes> find(Bytes row) {
        return snapshot.find(row);
    }

    @Override
    public RowCursor scan(Bytes from, Bytes to) {
        return snapshot.scan(from, to);
    }

    @Override
    public void close() {
        if (open) {
            open = false;
            snapshot.release();
            onClose.run();
        }
    }
}
