package io.trireme.apiserver.registry.read;

import io.trireme.api.io.LongWork;
import io.trireme.apiserver.registry.object.ObjectView;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The objects of a list, or the initial ones of a watch. Where a webhook converts them, it gets
 * them in batches while the response is written.
 */
final class ServedObjects {
    /**
     * Virtual threads are not preempted, and a pass that sends little (metadata, the sizes of a
     * protobuf list) never blocks. It yields this often if {@link LongWork} has no thread for it.
     */
    private static final long YIELD_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The clock is read after so many bytes of objects. */
    private static final int CLOCK_BYTES = 64 << 10;

    /** The first encoding of this many bytes takes milliseconds. */
    private static final int LARGE_BYTES = 256 << 10;

    private final Resource resource;
    private final List<StoredObject> stored;
    private final ReplyMemory memory;
    private final List<StoredObject> firstBatch;

    /** Receives the objects in order. */
    interface Visitor {
        void visit(StoredObject object, boolean first) throws IOException, InterruptedException;
    }

    /** Converts the first batch at once, so that a failing webhook still yields a Status. */
    ServedObjects(Resource resource, List<StoredObject> stored, ReplyMemory memory)
            throws InterruptedException {
        this.resource = resource;
        this.stored = stored;
        this.memory = memory;
        firstBatch = resource.view().remote() ? convertFrom(0) : stored;
    }

    /** The resource with the view that is still to be applied to the visited objects. */
    Resource resource() {
        return resource.view().remote() ? resource.withView(ObjectView.IDENTITY) : resource;
    }

    void forEach(Visitor visitor) throws IOException, InterruptedException {
        // A webhook's socket reacts to an interrupt only on a virtual thread.
        if (!resource.view().remote() && isLarge()) {
            LongWork.run(() -> visitAll(visitor));
        } else {
            visitAll(visitor);
        }
    }

    private boolean isLarge() {
        long bytes = 0;
        for (int i = 0; i < stored.size() && bytes < LARGE_BYTES; i++) {
            bytes += stored.get(i).body().sizeBytes();
        }
        return bytes >= LARGE_BYTES;
    }

    private void visitAll(Visitor visitor) throws IOException, InterruptedException {
        int visited = 0;
        int bytes = 0;
        long yielded = System.nanoTime();
        while (visited < stored.size()) {
            for (var object : visited == 0 ? firstBatch : convertFrom(visited)) {
                visitor.visit(object, visited++ == 0);
                bytes += object.body().sizeBytes();
                if (bytes >= CLOCK_BYTES) {
                    bytes = 0;
                    yielded = yieldIfDue(yielded);
                }
            }
        }
    }

    /** Returns the time of the last yield. */
    @SuppressWarnings("ThreadPriorityCheck") // yields a virtual thread's carrier
    private static long yieldIfDue(long lastNanos) {
        if (!Thread.currentThread().isVirtual() || System.nanoTime() - lastNanos < YIELD_NANOS) {
            return lastNanos;
        }
        Thread.yield();
        return System.nanoTime();
    }

    private List<StoredObject> convertFrom(int from) throws InterruptedException {
        return memory.convert(
                stored.subList(from, StoredObject.batchEnd(stored, from)), resource.view());
    }
}
