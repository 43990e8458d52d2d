package io.trireme.protection.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.trireme.protection.encryption.Provider.Algorithm;
import io.trireme.store.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

final class ProviderTest {
    private static final Bytes KEY = TestServers.key("a");
    private static final Bytes PLAIN = TestServers.secret("a");

    private static Provider provider(Algorithm algorithm) {
        return new Provider(algorithm, "key1", new byte[32]);
    }

    @ParameterizedTest
    @EnumSource
    void concurrentWritesOfOneValueAllDifferAndDecrypt(Algorithm algorithm) throws Exception {
        Provider provider = provider(algorithm);
        var writes = new ArrayList<Callable<Bytes>>();
        for (int i = 0; i < 500; i++) {
            writes.add(() -> {
                Bytes stored = provider.encrypt(KEY, PLAIN);
                assertEquals(Optional.of(PLAIN), provider.decrypt(KEY, stored));
                return stored;
            });
        }

        var distinct = new HashSet<Bytes>();
        try (var threads = Executors.newFixedThreadPool(8)) {
            for (var write : threads.invokeAll(writes)) {
                distinct.add(write.get());
            }
        }

        assertEquals(writes.size(), distinct.size());
    }

    @Test
    void reusedCipherAuthenticatesEachValueWithItsOwnStorageKey() {
        Provider provider = provider(Algorithm.aesgcm);
        Bytes otherKey = TestServers.key("b");
        Bytes first = provider.encrypt(KEY, PLAIN);
        Bytes second = provider.encrypt(otherKey, PLAIN);

        assertEquals(Optional.empty(), provider.decrypt(otherKey, first));
        assertEquals(Optional.of(PLAIN), provider.decrypt(KEY, first));
        assertEquals(Optional.empty(), provider.decrypt(KEY, second));
        assertEquals(Optional.of(PLAIN), provider(Algorithm.aesgcm).decrypt(otherKey, second));
    }

    @Test
    void releasedCipherGoesToOneCallerAtATime() throws Exception {
        var pool = new CipherPool("AES/GCM/NoPadding");
        var cipher = pool.take();
        pool.release(cipher);

        assertSame(cipher, pool.take());
        assertNotSame(cipher, pool.take());
    }

    @Test
    void valuesOfAnyLengthAreRestored() {
        Bytes key = Bytes.utf8("/registry/core/secrets/a/b");
        for (var algorithm : Provider.Algorithm.values()) {
            var provider = new Provider(algorithm, "name", new byte[32]);
            for (int length : List.of(1, 15, 16, 17, 100_000)) {
                Bytes plain = Bytes.utf8("x".repeat(length));
                assertEquals(
                        Optional.of(plain), provider.decrypt(key, provider.encrypt(key, plain)));
            }
        }
    }
}
