package io.trireme.apiserver;

import io.trireme.api.GroupResource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Something that is made of stored objects, and made anew by whoever asks first after a change. Who
 * asks after a change never gets what was made of the objects before it. Any thread may ask.
 */
public final class Derived<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Derived.class);

    private final Supplier<T> maker;
    private final List<AutoCloseable> subscriptions = new ArrayList<>();
    private final AtomicLong changes = new AtomicLong();
    private volatile Optional<Made<T>> made = Optional.empty();

    /**
     * @param changes how many there had been before the objects were read
     */
    private record Made<T>(long changes, T value) {}

    private Derived(Supplier<T> maker) {
        this.maker = maker;
    }

    /**
     * @param maker reads these resources and no others; called by one thread at a time
     */
    public static <T> Derived<T> from(
            ObjectReader objects, List<GroupResource> resources, Supplier<T> maker) {
        return from(objects, resources, (_, _) -> {}, maker);
    }

    /**
     * For a maker that updates its previous result.
     *
     * @param listener learns of each change before the maker runs, as in {@link
     *     ObjectReader#onObjectChange}
     */
    public static <T> Derived<T> from(
            ObjectReader objects,
            List<GroupResource> resources,
            BiConsumer<GroupResource, Optional<String>> listener,
            Supplier<T> maker) {
        var derived = new Derived<T>(maker);
        for (var resource : resources) {
            derived.subscriptions.add(
                    objects.onObjectChange(
                            resource,
                            path -> {
                                listener.accept(resource, path);
                                derived.changes.incrementAndGet();
                            }));
        }
        return derived;
    }

    public T present() {
        return known().orElseGet(this::makeAnew);
    }

    private Optional<T> known() {
        return made.filter(one -> one.changes() == changes.get()).map(Made::value);
    }

    private synchronized T makeAnew() {
        var known = known();
        if (known.isPresent()) {
            return known.get();
        }
        // Counted before it is read: who asks after a change in between reads again.
        long before = changes.get();
        T value = maker.get();
        made = Optional.of(new Made<>(before, value));
        return value;
    }

    @Override
    public void close() {
        for (var subscription : subscriptions) {
            try {
                subscription.close();
            } catch (Exception e) {
                LOG.atWarn().setCause(e).log("subscription did not close");
            }
        }
        subscriptions.clear();
    }
}
