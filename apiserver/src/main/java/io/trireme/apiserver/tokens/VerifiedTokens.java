package io.trireme.apiserver.tokens;

import io.trireme.api.text.Sha256;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tokens whose signature held, so that it is computed once and not with every request. Only their
 * digests are kept, of the {@value #COUNT_MAX} that were used last.
 */
final class VerifiedTokens {
    private static final int COUNT_MAX = 4096;

    /** Guarded by itself. */
    private final Map<String, Boolean> digests =
            new LinkedHashMap<>(16, 0.75f, true) {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
                    return size() > COUNT_MAX;
                }
            };

    boolean contains(String token) {
        String digest = Sha256.hex(token);
        synchronized (digests) {
            return digests.get(digest) != null;
        }
    }

    void add(String token) {
        String digest = Sha256.hex(token);
        synchronized (digests) {
            digests.put(digest, true);
        }
    }
}
