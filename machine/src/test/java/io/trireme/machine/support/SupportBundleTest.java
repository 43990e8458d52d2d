package io.trireme.machine.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

final class SupportBundleTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private Map<String, String> write(SupportBundle bundle, BundleItem... items)
            throws IOException {
        return Bundles.read(
                Path.of(bundle.write(directory.resolve("b.zip"), List.of(items)).file()));
    }

    @Test
    void itemThatIgnoresInterruptsIsAbandonedAtTheTimeout() throws IOException {
        var stalled = new CompletableFuture<String>();
        var files =
                write(
                        new SupportBundle(Duration.ofMillis(100)),
                        new BundleItem("stalled", stalled::join));
        stalled.complete("");
        assertTrue(
                files.get("index.txt").contains("stalled: not read within --timeout"),
                files::toString);
    }

    @Test
    void failedAndOversizedItemsCostOnlyThemselves() throws IOException {
        var files =
                write(
                        new SupportBundle(LIMIT, 10),
                        new BundleItem(
                                "failed",
                                () -> {
                                    throw new IOException("bad password=hunter2");
                                }),
                        new BundleItem("large", () -> "x".repeat(11)),
                        new BundleItem("small", () -> "text"));
        assertEquals(Set.of("index.txt", "small"), files.keySet());
        assertTrue(
                files.get("index.txt")
                        .endsWith(
                                "failed: bad password=[redacted]\n  large: the bundle is limited to 10 bytes\n"),
                files::toString);
    }

    @Test
    void largeLogKeepsItsLastWholeLinesAndOtherTextItsFirst() throws IOException {
        String text = "first\n" + "x".repeat(BundleItem.BYTES_MAX) + "\nlast\n";
        var files =
                write(
                        new SupportBundle(LIMIT),
                        BundleItem.ofLog("log", Files.writeString(directory.resolve("log"), text)),
                        new BundleItem("text", () -> text));
        assertEquals("[earlier lines omitted]\nlast\n", files.get("log"));
        assertEquals("first\n[later lines omitted]\n", files.get("text"));
    }

    @Test
    void largeJournalKeepsItsNewestEntriesInOrder() {
        String newest = "c\nb\n  more\n";
        assertEquals("b\n  more\nc\n", BundleItem.oldestFirst(newest));
        assertEquals(
                "[earlier lines omitted]\nb\n  more\nc\n",
                BundleItem.oldestFirst(newest + "é".repeat(BundleItem.BYTES_MAX / 2)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Authorization: Bearer hunter2hunter2",
                "\"Authorization\": \"Basic hunter2hunter2\"",
                "https://ann:p@hunter2@proxy.example/",
                "{\"password\": \"a hunter2\"}",
                "{\\\"token\\\":\\\"hunter2\\\"}",
                "AWS_SECRET_ACCESS_KEY=hunter2",
                "SECRET_KEY=hunter2",
                "password = hunter2",
                "privateKey:  hunter2",
                "/blob?X-Amz-Signature=hunter2&a=b",
                "Env:[A=b C=hunter2]",
                "hunter2=\n-----END PRIVATE KEY-----",
                "-----BEGIN EC PRIVATE KEY-----\n12-30 host: hunter2\n12-30 host: -----END"
            })
    void credentialIsRedacted(String text) {
        assertFalse(Redactor.redact(text).contains("hunter2"), Redactor.redact(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token-file: /etc/tokens.csv",
                "{\"token\":12,\"a\":{\"token\":null}} token=\"12\"",
                "bootstrap token abcdef has expired",
                "https://192.0.2.1:6443/readyz",
                "CA_HASH=sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
                "at io.trireme.controllers.garbagecollector.Loop.run(Loop.java:1)"
            })
    void ordinaryTextStays(String text) {
        assertEquals(text, Redactor.redact(text));
    }
}
