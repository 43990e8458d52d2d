package io.trireme.protection.encryption;

import java.security.GeneralSecurityException;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

import javax.crypto.Cipher;

/**
 * The idle ciphers of one key. Creating a cipher costs several times as much as encrypting a small
 * value, and a thread-local one would not outlive its request's virtual thread. Thread-safe.
 */
final class CipherPool {
    /** A cipher is held only while a processor works on it. More than these are discarded. */
    private static final int IDLE_MAX = 32;

    private final String transformation;
    private final Queue<Cipher> idle = new ArrayBlockingQueue<>(IDLE_MAX);

    CipherPool(String transformation) {
        this.transformation = transformation;
    }

    /** A cipher for exclusive use, which the caller must initialize. Never waits for one. */
    Cipher take() throws GeneralSecurityException {
        Cipher cipher = idle.poll();
        return cipher == null ? Cipher.getInstance(transformation) : cipher;
    }

    /** Keeps a cipher whose operation succeeded; after a failure its state is unspecified. */
    void release(Cipher cipher) {
        var _ = idle.offer(cipher);
    }
}
