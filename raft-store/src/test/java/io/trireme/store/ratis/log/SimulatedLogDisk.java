package io.trireme.store.ratis.log;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A directory in memory. A power cut keeps any subset of the unsynced sectors and of the unsynced
 * changes of names, and any size that a file had since its last sync.
 */
public final class SimulatedLogDisk implements LogDisk {
    private static final int SECTOR = 512;

    private final Map<String, Content> files = new TreeMap<>();
    private final Map<String, Content> durableFiles = new TreeMap<>();
    private final List<Consumer<Map<String, Content>>> unsyncedNames = new ArrayList<>();
    private volatile Hook hook = (_, _) -> {};
    private BiPredicate<Operation, String> ignored = (_, _) -> false;

    /** What changes the disk. */
    public enum Operation {
        CREATE,
        WRITE,
        TRUNCATE,
        SYNC,
        RENAME,
        DELETE,
        SYNC_NAMES
    }

    /** Sees an operation before it happens, and may delay or fail it. */
    public interface Hook {
        void before(Operation operation, String file) throws IOException;
    }

    private static final class Content {
        byte[] bytes = new byte[0];
        int size;
        byte[] durable = new byte[0];
        final List<Integer> unsyncedSizes = new ArrayList<>();

        void resize(int length) {
            if (length > bytes.length) {
                bytes = Arrays.copyOf(bytes, 2 * length);
            }
            Arrays.fill(bytes, Math.min(length, size), size, (byte) 0);
            size = length;
            unsyncedSizes.add(length);
        }

        void sync() {
            durable = Arrays.copyOf(bytes, size);
            unsyncedSizes.clear();
        }

        void cut(RandomGenerator random) {
            int kept = random.nextInt(unsyncedSizes.size() + 1);
            byte[] old = durable;
            int validTo = old.length;
            for (int length : unsyncedSizes.subList(0, kept)) {
                validTo = Math.min(validTo, length);
            }
            int length = kept == 0 ? old.length : unsyncedSizes.get(kept - 1);
            byte[] left = Arrays.copyOf(Arrays.copyOf(old, validTo), length);
            for (int at = 0; at < Math.min(length, size); at += SECTOR) {
                if (random.nextBoolean()) {
                    System.arraycopy(
                            bytes, at, left, at, Math.min(SECTOR, Math.min(length, size) - at));
                }
            }
            bytes = left;
            size = length;
            sync();
        }
    }

    public void beforeEach(Hook next) {
        hook = next;
    }

    /** Makes some syncs do nothing. */
    void ignore(BiPredicate<Operation, String> syncs) {
        ignored = syncs;
    }

    synchronized void cutPower(RandomGenerator random) {
        for (var change : unsyncedNames) {
            if (random.nextBoolean()) {
                change.accept(durableFiles);
            }
        }
        unsyncedNames.clear();
        files.clear();
        files.putAll(durableFiles);
        files.values().forEach(content -> content.cut(random));
    }

    @Override
    public Path path() {
        return Path.of("simulated");
    }

    @Override
    public synchronized List<String> names() {
        return List.copyOf(files.keySet());
    }

    @Override
    public synchronized byte[] read(String name) throws IOException {
        Content content = require(name);
        return Arrays.copyOf(content.bytes, content.size);
    }

    private Content require(String name) throws IOException {
        Content content = files.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return content;
    }

    @Override
    public File open(String name) throws IOException {
        if (!names().contains(name)) {
            hook.before(Operation.CREATE, name);
            var created = new Content();
            changeNames(names -> names.put(name, created));
        }
        synchronized (this) {
            return new OpenFile(name, require(name));
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        hook.before(Operation.RENAME, to);
        synchronized (this) {
            if (files.containsKey(to)) {
                throw new FileAlreadyExistsException(to);
            }
            Content content = require(from);
            changeNames(names -> {
                names.values().remove(content);
                names.put(to, content);
            });
        }
    }

    @Override
    public void delete(String name) throws IOException {
        hook.before(Operation.DELETE, name);
        synchronized (this) {
            Content content = require(name);
            changeNames(names -> names.values().remove(content));
        }
    }

    private synchronized void changeNames(Consumer<Map<String, Content>> change) {
        change.accept(files);
        unsyncedNames.add(change);
    }

    @Override
    public void syncNames() throws IOException {
        hook.before(Operation.SYNC_NAMES, "");
        synchronized (this) {
            if (!ignored.test(Operation.SYNC_NAMES, "")) {
                unsyncedNames.forEach(change -> change.accept(durableFiles));
                unsyncedNames.clear();
            }
        }
    }

    private final class OpenFile implements File {
        private final String name;
        private final Content content;
        private volatile boolean closed;

        OpenFile(String name, Content content) {
            this.name = name;
            this.content = content;
        }

        private void begin(Operation operation) throws IOException {
            requireOpen();
            hook.before(operation, name);
        }

        private void requireOpen() throws IOException {
            if (closed) {
                throw new IOException(name + " is closed");
            }
        }

        @Override
        public byte[] read(int position, int length) throws IOException {
            requireOpen();
            synchronized (SimulatedLogDisk.this) {
                if (position + length > content.size) {
                    throw new EOFException(name);
                }
                return Arrays.copyOfRange(content.bytes, position, position + length);
            }
        }

        @Override
        public void write(int position, byte[] bytes, int length) throws IOException {
            begin(Operation.WRITE);
            synchronized (SimulatedLogDisk.this) {
                if (position + length > content.size) {
                    content.resize(position + length);
                }
                System.arraycopy(bytes, 0, content.bytes, position, length);
            }
        }

        @Override
        public void truncate(int length) throws IOException {
            begin(Operation.TRUNCATE);
            synchronized (SimulatedLogDisk.this) {
                content.resize(length);
            }
        }

        @Override
        public void sync() throws IOException {
            begin(Operation.SYNC);
            synchronized (SimulatedLogDisk.this) {
                if (!ignored.test(Operation.SYNC, name)) {
                    content.sync();
                }
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
