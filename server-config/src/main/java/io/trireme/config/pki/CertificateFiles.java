package io.trireme.config.pki;

import io.trireme.common.io.Durable;
import io.trireme.common.pem.Pem;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A certificate's file and its key's. Two files cannot be replaced atomically, so the certificate
 * is staged as {@code NAME.crt.next}, then the key is replaced, then the staged file is renamed.
 * After a crash between the steps {@link #recover} finishes or discards the replacement.
 */
public record CertificateFiles(Path certificate, Path key) {
    /** A file lock excludes other processes only. */
    private static final ReentrantLock PROCESS_LOCK = new ReentrantLock();

    /** {@code NAME.crt} and {@code NAME.key}. */
    public static CertificateFiles of(Path directory, String name) {
        return new CertificateFiles(
                directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    }

    boolean exist() {
        return Files.exists(certificate) && Files.exists(key);
    }

    Path staged() {
        return certificate.resolveSibling(certificate.getFileName() + ".next");
    }

    void keepCopy(String suffix) throws IOException {
        for (Path file : List.of(key, certificate)) {
            DurableFile.write(Path.of(file + suffix), Files.readAllBytes(file), true);
        }
    }

    /** Signs the chain that replaces the present one. */
    interface Signer {
        List<X509Certificate> sign() throws IOException;
    }

    /**
     * Replaces both files and returns the new leaf. The signer runs under the lock, so the names
     * that it reads from the present certificate include those that another writer has added.
     */
    X509Certificate replace(PrivateKey newKey, Signer signer) throws IOException {
        try (var _ = lock()) {
            finish();
            List<X509Certificate> chain = signer.sign();
            PemFiles.write(staged(), Pem.text(chain), false);
            PemFiles.write(key, Pem.text(newKey), true);
            Durable.replace(staged(), certificate);
            return chain.getFirst();
        }
    }

    /** Finishes or discards a replacement that was interrupted. */
    public void recover() throws IOException {
        if (Files.exists(staged())) {
            try (var _ = lock()) {
                finish();
            }
        }
    }

    private void finish() throws IOException {
        if (Files.exists(staged())
                && Files.exists(key)
                && PemFiles.belongTogether(
                        PemFiles.readCertificate(staged()), PemFiles.readPrivateKey(key))) {
            Durable.replace(staged(), certificate);
        }
        Files.deleteIfExists(staged());
    }

    /** Servers of a local cluster and commands share one directory. */
    private Closeable lock() throws IOException {
        Path file = certificate.toAbsolutePath().resolveSibling(".lock");
        PROCESS_LOCK.lock();
        FileChannel channel = null;
        try {
            // Root would give away the target of a link.
            channel =
                    FileChannel.open(
                            file,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE,
                            LinkOption.NOFOLLOW_LINKS);
            DurableFile.copyOwner(file.getParent(), file);
            channel.lock();
        } catch (IOException | RuntimeException e) {
            unlock(channel);
            throw e;
        }
        FileChannel locked = channel;
        return () -> unlock(locked);
    }

    private static void unlock(FileChannel channel) throws IOException {
        try (channel) {
            // Closing the channel releases the file lock.
        } finally {
            PROCESS_LOCK.unlock();
        }
    }
}
