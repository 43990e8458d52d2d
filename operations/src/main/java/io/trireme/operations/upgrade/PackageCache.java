package io.trireme.operations.upgrade;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.PrivateFolder;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The packages that a server keeps for the machines: those of the last upload, and the awaited
 * ones.
 */
final class PackageCache {
    /** Below the limit of a request's body. */
    static final int CHUNK_BYTES = 2 << 20;

    private final Path directory;
    private final Supplier<List<String>> awaited;
    private final ReentrantLock writing = new ReentrantLock();

    // Guarded by writing: the digest of the start of one upload.
    private String hashing = "";
    private Hasher hasher;
    private long hashedBytes;

    PackageCache(Path directory, Supplier<List<String>> awaited) {
        this.directory = directory;
        this.awaited = awaited;
    }

    /**
     * Stores a part of a package, which may have been sent before. The package can be read once it
     * is complete and has its digest. Each part is checked in its turn, because a request that
     * hashed the whole package could time out.
     *
     * @param keep the digests of the packages that belong to the same upgrade
     * @return whether it is complete
     * @throws RejectedException if the part does not follow the last one, or the digest differs
     */
    boolean write(String sha256, long size, long offset, byte[] chunk, List<String> keep)
            throws IOException {
        Path file = file(sha256);
        if (size > PackageInfo.BYTES_MAX || offset < 0 || offset > size - chunk.length) {
            throw new ConfigException(
                    "the part lies outside the package, or the package is too large");
        }
        writing.lock();
        try {
            Path part = directory.resolve(sha256 + ".part");
            if (offset == 0) {
                PrivateFolder.make(directory);
                deleteOthers(
                        Stream.of(List.of(sha256), keep, awaited.get())
                                .flatMap(List::stream)
                                .toList());
            }
            if (Files.exists(file)) {
                if (Files.size(file) == size
                        && Arrays.equals(chunk, read(file, offset, chunk.length))) {
                    return offset + chunk.length == size;
                }
                // The disk has damaged this copy, so the rest of the upload replaces it.
                Durable.replace(file, part);
            }
            if (offset > (Files.exists(part) ? Files.size(part) : 0)) {
                throw new RejectedException("another upload has interrupted this one");
            }
            try (var out = new RandomAccessFile(part.toFile(), "rw")) {
                out.setLength(offset);
                out.seek(offset);
                out.write(chunk);
                // One large sync at the end would delay those of the Raft log.
                out.getFD().sync();
            }
            // The newest part is left out, since it may be sent again.
            hashUpTo(part, sha256, offset);
            return offset + chunk.length == size && keep(part, sha256, size);
        } finally {
            writing.unlock();
        }
    }

    private void hashUpTo(Path part, String sha256, long end) throws IOException {
        if (!hashing.equals(sha256) || hashedBytes > end) {
            hashing = sha256;
            hasher = Hashing.sha256().newHasher();
            hashedBytes = 0;
        }
        while (hashedBytes < end) {
            int length = (int) Math.min(CHUNK_BYTES, end - hashedBytes);
            hasher.putBytes(read(part, hashedBytes, length));
            hashedBytes += length;
        }
    }

    /** How much of the current upload the last part need not hash. */
    long hashedBytes() {
        return hashedBytes;
    }

    private boolean keep(Path part, String sha256, long size) throws IOException {
        hashUpTo(part, sha256, size);
        hashing = "";
        if (!hasher.hash().toString().equals(sha256)) {
            Files.delete(part);
            throw new RejectedException("the package has changed since it was verified");
        }
        Durable.replace(part, file(sha256));
        return true;
    }

    private void deleteOthers(List<String> kept) throws IOException {
        try (var files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = file.getFileName().toString();

                if (name.matches("[0-9a-f]{64}(\\.part)?") && !kept.contains(name)) {
                    Files.delete(file);
                }
            }
        }
    }

    /**
     * @throws RejectedException if this server lacks the package
     */
    byte[] read(String sha256, long offset) throws IOException {
        Path file = file(sha256);
        if (!Files.exists(file) || offset < 0 || offset >= Files.size(file)) {
            throw new RejectedException("this server does not have that package");
        }
        return read(file, offset, CHUNK_BYTES);
    }

    private static byte[] read(Path file, long offset, int length) throws IOException {
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return in.readNBytes(length);
        }
    }

    private Path file(String sha256) {
        if (!PackageInfo.isSha256(sha256)) {
            throw new ConfigException("sha256 must be 64 hexadecimal digits");
        }
        return directory.resolve(sha256);
    }
}
