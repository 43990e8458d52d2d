package io.trireme.node;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The id of the key with which the servers sign service account tokens, once it is known. */
public final class TokenSigningKey {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile String id = "";

    /** Only one thread may call it. */
    public void set(String next) {
        if (!next.equals(id)) {
            id = next;
            listeners.forEach(Runnable::run);
        }
    }

    /** Whether a token with this header {@code kid} should be replaced. */
    public boolean supersedes(String keyId) {
        return !id.isEmpty() && !id.equals(keyId);
    }

    /** The listener must not block. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }
}
