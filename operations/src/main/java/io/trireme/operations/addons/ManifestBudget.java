package io.trireme.operations.addons;

import io.trireme.config.wait.Wait;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Semaphore;

/**
 * The heap that the workers of all add-ons may fill with unpacked manifests. A worker whose
 * manifests do not fit unpacks them for each pass, and only two such passes run at once. Any thread
 * may call it.
 */
final class ManifestBudget {
    private final long bytesMax;
    private final Semaphore turns = new Semaphore(2, true);

    /** Weak, because a worker may finish its last pass after it was released. */
    private final Map<Holder, Long> kept = new WeakHashMap<>();

    /** A worker. Only its own thread calls these methods. */
    interface Holder {
        /** Whether the next pass has to unpack manifests. */
        boolean mustUnpack();

        long unpackedBytes();

        void dropUnpacked();
    }

    ManifestBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    <T> T run(Holder holder, Wait.Attempt<T, RuntimeException> pass) throws InterruptedException {
        int needed = holder.mustUnpack() ? 1 : 0;
        if (needed > 0) {
            turns.acquire();
        }
        try {
            return pass.run();
        } finally {
            if (!keep(holder, holder.unpackedBytes())) {
                holder.dropUnpacked();
            }
            turns.release(needed);
        }
    }

    private synchronized boolean keep(Holder holder, long bytes) {
        kept.remove(holder);
        if (bytes + kept.values().stream().mapToLong(Long::longValue).sum() > bytesMax) {
            return false;
        }
        kept.put(holder, bytes);
        return true;
    }

    /** Frees the share of a worker that has stopped. */
    synchronized void release(Holder holder) {
        kept.remove(holder);
    }
}
