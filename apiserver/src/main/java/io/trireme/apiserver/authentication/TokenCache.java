package io.trireme.apiserver.authentication;

import io.trireme.api.text.Sha256;
import io.trireme.apiserver.tokens.TokenVerdict;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Recent results by the token's hash. The least recently used entry is evicted. Thread-safe. */
final class TokenCache {
    private static final int ENTRIES_MAX = 4096;

    private final LongSupplier nanoTime;
    private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private record Entry(TokenVerdict verdict, long expiryNanos) {}

    TokenCache(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    static String key(String token, List<String> audiences) {
        var text = new StringBuilder();
        audiences.forEach(audience -> text.append(audience.length()).append(':').append(audience));
        return Sha256.hex(text + ":" + token);
    }

    synchronized Optional<TokenVerdict> find(String key) {
        return Optional.ofNullable(entries.get(key))
                .filter(entry -> entry.expiryNanos - nanoTime.getAsLong() > 0)
                .map(Entry::verdict);
    }

    synchronized void put(String key, TokenVerdict verdict, Duration lifetime) {
        entries.put(key, new Entry(verdict, nanoTime.getAsLong() + lifetime.toNanos()));
        if (entries.size() > ENTRIES_MAX) {
            entries.pollFirstEntry();
        }
    }
}
