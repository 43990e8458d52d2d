package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;

import io.trireme.api.GroupResource;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.function.IntSupplier;

final class CacheReaderTest {
    private static final GroupResource MAPS = new GroupResource("", "configmaps");

    @Test
    void objectIsParsedOnlyWhenTheStreamReachesIt() throws InterruptedException {
        try (var registry = TestRegistry.open()) {
            for (int i = 0; i < 100; i++) {
                String map =
                        "{\"metadata\":{\"name\":\"m%d\"},\"data\":{\"a\":\"%s\"}}"
                                .formatted(i, "x".repeat(10_000));
                assertEquals(
                        201,
                        registry.call("POST", "/api/v1/namespaces/default/configmaps", map)
                                .status());
            }
            registry.catchUp();

            long all =
                    allocatedBytes(
                            100, () -> registry.objects().stream(MAPS, "default").toList().size());
            long first =
                    allocatedBytes(
                            1,
                            () ->
                                    registry.objects().stream(MAPS, "default")
                                            .limit(1)
                                            .toList()
                                            .size());

            assertTrue(first < all / 10, () -> first + " of " + all + " bytes");
        }
    }

    private static long allocatedBytes(int expected, IntSupplier read) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertEquals(expected, read.getAsInt());
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
