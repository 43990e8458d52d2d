package io.trireme.deploy.upgrade;

import io.trireme.api.io.Durable;
import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.PrivateFolder;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** The packages that a server keeps for the machines: the last upload, and one that is awaited. */
final class PackageCache {
    /** Below the limit of a request's body. */
    static final int CHUNK_BYTES = 2 << 20;

    private final Path directory;
    private final Supplier<Optional<String>> awaited;
    private final ReentrantLock writing = new ReentrantLock();

    PackageCache(Path directory, Supplier<Optional<String>> awaited) {
        this.directory = directory;
        this.awaited = awaited;
    }

    /**
     * Stores a part of a package, which may have been sent before. The package can be read once it
     * is complete and has its digest.
     *
     * @return whether it is complete
     * @throws RejectedException if the part does not follow the last one, or the digest differs
     */
    boolean write(String sha256, long size, long offset, byte[] chunk) throws IOException {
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
                deleteOthers(sha256);
            }
            if (Files.exists(file)) {
                return true;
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
            return offset + chunk.length == size && keep(part, sha256);
        } finally {
            writing.unlock();
        }
    }

    private boolean keep(Path part, String sha256) throws IOException {
        if (!PackageInfo.sha256(part).equals(sha256)) {
            Files.delete(part);
            throw new RejectedException("the package has changed since it was verified");
        }
        Durable.replace(part, file(sha256));
        return true;
    }

    private void deleteOthers(String sha256) throws IOException {
        var kept = List.of(sha256, awaited.get().orElse(sha256));
        try (var files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                // A copy that the disk has damaged is replaced too.
                if (name.matches("[0-9a-f]{64}(\\.part)?")
                        && !(kept.contains(name) && PackageInfo.sha256(file).equals(name))) {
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
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return in.readNBytes(CHUNK_BYTES);
        }
    }

    private Path file(String sha256) {
        if (!PackageInfo.isSha256(sha256)) {
            throw new ConfigException("sha256 must be 64 hexadecimal digits");
        }
        return directory.resolve(sha256);
    }
}
