package io.trireme.deploy.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;

final class SerialHeapLimiterTest {
    /** Promotes 200 MiB of garbage, and prints the largest size of the heap in MiB. */
    static final class Churn {
        private Churn() {}

        public static void main(String[] arguments) {
            var limiter = new SerialHeapLimiter();
            var live = new ArrayDeque<byte[]>();
            long largest = 0;
            for (int i = 0; i < 200 << 10; i++) {
                live.add(new byte[1 << 10]);
                if (live.size() > 10 << 10) {
                    live.remove();
                }
                if (i % 1024 == 0) {
                    limiter.collectIfGrown();
                    largest = Math.max(largest, Runtime.getRuntime().totalMemory());
                }
            }
            System.out.print(largest >> 20);
        }
    }

    @Test
    void promotedGarbageDoesNotFillTheHeap() throws IOException, InterruptedException {
        Process jvm =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:+UseSerialGC",
                                "-Xms16m",
                                "-Xmx512m",
                                "-Xmn6m",
                                "-Xlog:disable",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Churn.class.getName())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String printed = new String(jvm.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, jvm.waitFor());
        assertTrue(Integer.parseInt(printed) < 64, () -> "10 MiB are live in a heap of " + printed);
    }
}
