package io.trireme.deploy.memory;

import static java.lang.management.MemoryNotificationInfo.MEMORY_COLLECTION_THRESHOLD_EXCEEDED;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;

import javax.management.NotificationEmitter;

/**
 * Warns an operator before the heap is too small. Every server caches the same objects, so that all
 * would reach its end at about the same time. What counts is what a collection leaves; the store's
 * quota says nothing of it, since history lies on disk only.
 */
public final class HeapWatch {
    private static final Logger log = LoggerFactory.getLogger(HeapWatch.class);
    private static final double SHARE_MAX = 0.8;

    private HeapWatch() {}

    /** Watches the heap of this process as long as it runs, without a thread. */
    public static void start() {
        start(SHARE_MAX, HeapWatch::warn);
    }

    /**
     * @param share of the heap that collections may leave in use
     * @param exceeded run by the virtual machine each time that more is left than before
     */
    static void start(double share, Runnable exceeded) {
        ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(HeapWatch::isOfOldObjects)
                .forEach(pool -> watch(pool, share));
        ((NotificationEmitter) ManagementFactory.getMemoryMXBean())
                .addNotificationListener(
                        (notification, _) -> exceeded.run(),
                        notification ->
                                notification.getType().equals(MEMORY_COLLECTION_THRESHOLD_EXCEEDED),
                        null);
    }

    /** Some collectors keep a part of the heap for young objects. */
    private static void watch(MemoryPoolMXBean pool, double share) {
        long poolBytes = pool.getUsage().getMax();
        long oldBytes = poolBytes < 0 ? Runtime.getRuntime().maxMemory() : poolBytes;
        pool.setCollectionUsageThreshold((long) (share * oldBytes));
    }

    /** Young objects' pools are empty after each collection, and have no usage threshold. */
    private static boolean isOfOldObjects(MemoryPoolMXBean pool) {
        return pool.getType() == MemoryType.HEAP
                && pool.isUsageThresholdSupported()
                && pool.isCollectionUsageThresholdSupported();
    }

    private static void warn() {
        log.atWarn()
                .addKeyValue("heap-mib", Runtime.getRuntime().maxMemory() >> 20)
                .log(
                        "heap is nearly full after GC, and the server exits if it runs out; all servers hold the same objects, so raise TRIREME_HEAP_MAX on all of them or delete objects");
    }
}
