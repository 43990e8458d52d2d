package io.trireme.store.ratis;

import io.trireme.store.StoreException;
import io.trireme.store.StoreSpace;
import io.trireme.store.core.AlarmRows;
import io.trireme.store.core.Invariant;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateHead;
import io.trireme.store.core.StateSpace;
import io.trireme.store.ratis.rows.RocksRows;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a member's own rows say, as far as it has applied the log.
 *
 * @param onFault told of damage that a read meets
 */
record OwnRows(RocksRows rows, ServingState serving, Consumer<Throwable> onFault) {

    /**
     * @throws StoreException.Unavailable if the member does not serve any more
     */
    <T> T read(Function<RowView, T> reader) {
        serving.require();
        return readUntilClosed(reader);
    }

    /** Reads also after a fault, for peers that compare their history with this one. */
    <T> T readUntilClosed(Function<RowView, T> reader) {
        try (RowView view = rows.view()) {
            return reader.apply(view);
        } catch (RocksRows.ClosedException e) {
            throw new StoreException.Unavailable("this member is stopped", e);
        } catch (Invariant.BrokenInvariantException e) {
            onFault.accept(e);
            throw new StoreException.Unavailable("this member's state is damaged", e);
        }
    }

    /** The state's head; that of an empty one once the rows are closed. */
    StateHead head() {
        return readIfOpen(StateHead::read, StateHead.START);
    }

    /** What the files take; 0 once the rows are closed. */
    long sizeBytes() {
        try {
            return rows.sizeBytes();
        } catch (RocksRows.ClosedException _) {
            return 0;
        }
    }

    /** Nothing in use once the rows are closed. */
    StoreSpace space(long quotaBytes) {
        return readIfOpen(
                view ->
                        new StoreSpace(
                                StateSpace.read(view).inUseBytes(),
                                quotaBytes,
                                AlarmRows.all(view)),
                new StoreSpace(0, quotaBytes, List.of()));
    }

    <T> T readIfOpen(Function<RowView, T> reader, T otherwise) {
        try (RowView view = rows.view()) {
            return reader.apply(view);
        } catch (RocksRows.ClosedException _) {
            return otherwise;
        }
    }
}
