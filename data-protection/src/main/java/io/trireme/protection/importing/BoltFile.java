package io.trireme.protection.importing;

import io.trireme.config.ConfigException;
import io.trireme.store.Bytes;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A reader of bbolt files, the B+ trees in which etcd keeps its data. Only the two meta pages have
 * checksums, so every position is checked against its page before it is used.
 *
 * <pre>
 * page     id (8), flags (2), count (2), further pages (4), then the meta data or the elements
 * meta     magic (4), version (4), page size (4), flags (4), root bucket (16), free list (8),
 *          pages in use (8), transaction (8), FNV-1a of these (8)
 * branch   offset of the key (4), its size (4), child page (8)
 * leaf     flags (4), offset of the key (4), its size (4), size of the value after it (4)
 * bucket   root page (8), sequence (8), and with root page 0 a leaf page
 * </pre>
 */
final class BoltFile {
    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int HEADER_BYTES = 16;
    private static final int ELEMENT_BYTES = 16;
    private static final int BUCKET_BYTES = 16;
    private static final int META_BYTES = 64;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int PAGE_BYTES_MIN = 1 << 10;
    private static final int PAGE_BYTES_MAX = 1 << 16;
    private static final int KEY_BYTES_MAX = 1 << 15;
    private static final int VALUE_BYTES_MAX = 16 << 20;
    private static final int DEPTH_MAX = 64;

    private final FileChannel file;
    private final String name;
    private final Meta meta;

    /** A range of the file. */
    record Extent(long position, long length) {
        long end() {
            return position + length;
        }
    }

    interface Visitor {
        void visit(Bytes key, Extent value) throws IOException;
    }

    private record Meta(int pageBytes, long root, long pages, long transaction) {}

    /**
     * @param name the file's name in messages
     * @throws ConfigException if it is not a bbolt file, or is truncated
     */
    BoltFile(FileChannel file, String name) throws IOException {
        this.file = file;
        this.name = name;
        Optional<Meta> first = findMeta(0);
        Optional<Meta> second = Optional.empty();
        for (int size = PAGE_BYTES_MIN; size <= PAGE_BYTES_MAX && second.isEmpty(); size *= 2) {
            second = findMeta(size);
        }
        if (first.isEmpty() && second.isEmpty()) {
            throw new ConfigException(name + " is not an etcd snapshot");
        }
        // bbolt would fall back to the other meta page, which may be a transaction behind.
        if (first.isEmpty() || second.isEmpty()) {
            throw damaged("a meta page is missing or fails its checksum");
        }
        meta = first.get().transaction > second.get().transaction ? first.get() : second.get();
        if (meta.pages > file.size() / meta.pageBytes) {
            throw new ConfigException(
                    "%s is truncated: it has %d bytes of at least %d"
                            .formatted(name, file.size(), meta.pages * meta.pageBytes));
        }
    }

    private Optional<Meta> findMeta(long position) throws IOException {
        if (file.size() < position + HEADER_BYTES + META_BYTES) {
            return Optional.empty();
        }
        ByteBuffer page = buffer(position + HEADER_BYTES, META_BYTES);
        long checksum = 0xcbf29ce484222325L;
        for (int i = 0; i < META_BYTES - Long.BYTES; i++) {
            checksum = (checksum ^ (page.get(i) & 0xff)) * 0x100000001b3L;
        }
        var found = new Meta(page.getInt(8), page.getLong(16), page.getLong(40), page.getLong(48));
        boolean valid =
                page.getInt(0) == MAGIC
                        && page.getInt(4) == VERSION
                        && page.getLong(56) == checksum
                        && found.pageBytes >= PAGE_BYTES_MIN;
        return valid ? Optional.of(found) : Optional.empty();
    }

    /**
     * Visits the entries of a top-level bucket in key order.
     *
     * @throws ConfigException if there is no such bucket, or the tree is damaged
     */
    void forEach(String bucket, Visitor visitor) throws IOException {
        var found = new AtomicReference<Extent>();
        new Walk(
                        (key, value) -> {
                            if (key.equals(Bytes.utf8(bucket))) {
                                found.set(value);
                            }
                        })
                .page(meta.root, 0);
        Extent header = found.get();
        if (header == null) {
            throw new ConfigException(name + " is a bbolt file, but not an etcd snapshot");
        }
        require(header.length >= BUCKET_BYTES, header.position);
        long root = buffer(header.position, Long.BYTES).getLong();
        if (root == 0) {
            new Walk(visitor)
                    .elements(
                            new Extent(
                                    header.position + BUCKET_BYTES, header.length - BUCKET_BYTES),
                            0);
        } else {
            new Walk(visitor).page(root, 0);
        }
    }

    private final class Walk {
        private final Visitor visitor;
        private Bytes previous = Bytes.EMPTY;
        private long visited;

        Walk(Visitor visitor) {
            this.visitor = visitor;
        }

        void page(long id, int depth) throws IOException {
            if (id < 2 || id >= meta.pages || depth > DEPTH_MAX) {
                throw damaged("its tree has a wrong reference to page " + id);
            }
            long position = id * meta.pageBytes;
            ByteBuffer header = buffer(position, HEADER_BYTES);
            long pages = 1 + unsigned(header, 12);
            visited += pages;
            require(
                    header.getLong(0) == id && id + pages <= meta.pages && visited <= meta.pages,
                    position);
            elements(new Extent(position, pages * meta.pageBytes), depth);
        }

        void elements(Extent page, int depth) throws IOException {
            require(page.length >= HEADER_BYTES, page.position);
            ByteBuffer header = buffer(page.position, HEADER_BYTES);
            int flags = header.getShort(8);
            int tableBytes = Short.toUnsignedInt(header.getShort(10)) * ELEMENT_BYTES;
            require(flags == BRANCH || flags == LEAF, page.position);
            require(HEADER_BYTES + tableBytes <= page.length, page.position);
            long start = page.position + HEADER_BYTES;
            if (tableBytes == 0) {
                // Only a bucket's single leaf can be empty, and then no element follows its header.
                int rest = (int) Math.min(ELEMENT_BYTES, page.length - HEADER_BYTES);
                require(
                        depth == 0
                                && flags == LEAF
                                && buffer(start, rest).equals(ByteBuffer.allocate(rest)),
                        page.position);
            }
            ByteBuffer table = buffer(start, tableBytes);
            long end = start + tableBytes;
            for (int at = 0; at < tableBytes; at += ELEMENT_BYTES) {
                int keyAt = flags == BRANCH ? at : at + 4;
                var key =
                        new Extent(start + at + unsigned(table, keyAt), unsigned(table, keyAt + 4));
                // bbolt leaves no gap after the table or between entries, so a gap or an overlap
                // shows a damaged count or size.
                require(key.position == end, page.position);
                if (flags == BRANCH) {
                    end = key.end();
                    page(table.getLong(at + 8), depth + 1);
                    continue;
                }
                var value = new Extent(key.end(), unsigned(table, at + 12));
                require(key.length <= KEY_BYTES_MAX && value.end() <= page.end(), page.position);
                end = value.end();
                Bytes next = Bytes.wrap(read(key));
                require(next.compareTo(previous) > 0, page.position);
                previous = next;
                visitor.visit(next, value);
            }
        }
    }

    byte[] read(Extent extent) throws IOException {
        if (extent.length > VALUE_BYTES_MAX) {
            throw damaged("the value at byte " + extent.position + " has over 16 MiB");
        }
        return buffer(extent.position, (int) extent.length).array();
    }

    private ByteBuffer buffer(long position, int length) throws IOException {
        var buffer = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        while (buffer.hasRemaining()) {
            require(file.read(buffer, position + buffer.position()) >= 0, position);
        }
        return buffer.flip();
    }

    private static long unsigned(ByteBuffer buffer, int at) {
        return Integer.toUnsignedLong(buffer.getInt(at));
    }

    void require(boolean valid, long position) {
        if (!valid) {
            throw damaged("unexpected content at byte " + position);
        }
    }

    private ConfigException damaged(String why) {
        return new ConfigException(name + " is damaged: " + why);
    }
}
