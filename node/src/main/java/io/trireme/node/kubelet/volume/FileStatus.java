package io.trireme.node.kubelet.volume;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.stream.Stream;

/** The part of {@code statx} that volumes need. Device and inode identify a file. */
record FileStatus(Type type, int mode, long device, long inode) {
    /** The file types, with their bits in {@code st_mode}. */
    enum Type {
        FIFO(0010000),
        CHARACTER_DEVICE(0020000),
        DIRECTORY(0040000),
        BLOCK_DEVICE(0060000),
        REGULAR(0100000),
        SYMLINK(0120000),
        SOCKET(0140000);

        private final int bits;

        Type(int bits) {
            this.bits = bits;
        }
    }

    static final int STATX_BYTES = 256;

    /** Reads a {@code struct statx}, whose layout is the same on all architectures. */
    static FileStatus read(MemorySegment statx) {
        int mode = Short.toUnsignedInt(statx.get(ValueLayout.JAVA_SHORT, 28));
        return new FileStatus(
                Stream.of(Type.values())
                        .filter(type -> type.bits == (mode & 0170000))
                        .findFirst()
                        .orElseThrow(),
                mode & 07777,
                statx.get(ValueLayout.JAVA_LONG, 136),
                statx.get(ValueLayout.JAVA_LONG, 32));
    }

    boolean isSameFile(FileStatus other) {
        return device == other.device && inode == other.inode;
    }
}
