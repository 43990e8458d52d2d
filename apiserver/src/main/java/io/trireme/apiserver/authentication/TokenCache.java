package io.trireme.apiserver.authentication;

import io.trireme.api.cache.ExpiringCache;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.tokens.TokenVerdict;

import java.util.List;
import java.util.function.LongSupplier;

/** Caches of recent results by the token's hash. */
final class TokenCache {
    private static final int ENTRIES_MAX = 4096;

    private TokenCache() {}

    static ExpiringCache<String, TokenVerdict> create(LongSupplier nanoTime) {
        return new ExpiringCache<>(ENTRIES_MAX, nanoTime);
    }

    static String key(String token, List<String> audiences) {
        var text = new StringBuilder();
        audiences.forEach(audience -> text.append(audience.length()).append(':').append(audience));
        return Sha256.hex(text + ":" + token);
    }
}
