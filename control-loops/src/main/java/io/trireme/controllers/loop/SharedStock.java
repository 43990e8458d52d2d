package io.trireme.controllers.loop;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.OwnWrites;

/**
 * For controllers that hand out what must not be given twice, such as addresses, and keep it in the
 * objects that got it. Whoever looks for something free must know all that was given: by leaders
 * before, whose writes the cache may not show yet, and by this one a moment ago. One worker's, for
 * one term; older terms' late writes are refused by the fence.
 */
public final class SharedStock<T extends HasMetadata> {
    /** All writes count for all objects, so there is one key, which is no object's. */
    private static final ObjectKey ALL = ObjectKey.clusterScoped("all");

    private final ResourceClient<T> client;
    private final OwnWrites<T> writes;

    /** A write of an object that has something of the stock, or gives it back. */
    @FunctionalInterface
    public interface Write<T> {
        T run() throws InterruptedException;
    }

    public SharedStock(ResourceClient<T> client, Informer<T> cache) {
        this.client = client;
        this.writes = new OwnWrites<>(cache);
        writes.outcomeUnknown(ALL);
    }

    /** Whether the cache shows all that was given; if not, it will in a moment. */
    public boolean isKnown() throws InterruptedException {
        if (writes.inDoubt(ALL)) {
            writes.resolve(ALL, client.list("", ListOptions.ALL).items());
        }
        return writes.settled(ALL);
    }

    /**
     * Runs a write and remembers it until the cache shows it. Writes may be concurrent, but must
     * end before the next {@link #isKnown}.
     */
    public T write(Write<T> write) throws InterruptedException {
        try {
            T written = write.run();
            writes.wrote(ALL, written);
            return written;
        } catch (ApiClientException e) {
            if (e.outcomeUnknown()) {
                writes.outcomeUnknown(ALL);
            }
            throw e;
        } catch (ApiUnreachableException e) {
            if (e.outcomeUnknown()) {
                writes.outcomeUnknown(ALL);
            }
            throw e;
        }
    }
}
