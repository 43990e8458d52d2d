package io.trireme.store.ratis.files;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The open file of the {@link FlushMark}. One thread writes it. Another syncs it every second, so
 * that a commit waits for only one sync, the log's.
 */
final class FlushMarkWriter implements Closeable {
    /** Not a channel, which an interrupt would close. */
    private final RandomAccessFile file;

    private final AtomicBoolean dirty = new AtomicBoolean();
    private final ScheduledExecutorService syncer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("store-flush-mark").factory());

    private FlushMarkWriter(RandomAccessFile file) {
        this.file = file;
    }

    static FlushMarkWriter open(Path logDirectory, Consumer<Throwable> onFault) throws IOException {
        var writer =
                new FlushMarkWriter(
                        new RandomAccessFile(logDirectory.resolve(FlushMark.FILE).toFile(), "rw"));
        var _ =
                writer.syncer.scheduleWithFixedDelay(
                        () -> writer.syncIfDirty(onFault), 1, 1, TimeUnit.SECONDS);
        return writer;
    }

    void write(FlushMark mark) throws IOException {
        file.seek(0);
        file.write(mark.encode());
        dirty.set(true);
    }

    void writeAndSync(FlushMark mark) throws IOException {
        write(mark);
        dirty.set(false);
        file.getFD().sync();
    }

    private void syncIfDirty(Consumer<Throwable> onFault) {
        try {
            if (dirty.getAndSet(false)) {
                file.getFD().sync();
            }
        } catch (IOException e) {
            onFault.accept(e);
        }
    }

    @Override
    public void close() throws IOException {
        syncer.close();
        try (file) {
            if (dirty.getAndSet(false)) {
                file.getFD().sync();
            }
        }
    }
}
