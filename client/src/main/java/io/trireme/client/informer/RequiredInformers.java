package io.trireme.client.informer;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ResourceType;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The shared informers that one reader needs. The reader can start as soon as these have synced,
 * even if the server lacks a kind that only other readers need. Request all informers before
 * waiting.
 */
public final class RequiredInformers {
    private final SharedInformers shared;
    private final Set<CachedInformer<?>> required = new LinkedHashSet<>();

    public RequiredInformers(SharedInformers shared) {
        this.shared = requireNonNull(shared, "shared");
    }

    public <T extends HasMetadata> Informer<T> informer(Class<T> type) {
        return informer(type, InformerOptions.ALL);
    }

    public <T extends HasMetadata> Informer<T> informer(Class<T> type, InformerOptions options) {
        return informer(ResourceType.of(type), options);
    }

    /**
     * Like {@link SharedInformers#informer(ResourceType, InformerOptions)}, and adds the informer
     * to those that {@link #awaitSynced} waits for.
     */
    public <T extends HasMetadata> Informer<T> informer(
            ResourceType<T> type, InformerOptions options) {
        CachedInformer<T> informer = shared.cached(type, options);
        required.add(informer);
        return informer;
    }

    /**
     * Returns an informer that is not waited for. The reader must work without it, and check {@link
     * Informer#hasSynced} before each use.
     */
    public <T extends HasMetadata> Informer<T> optional(ResourceType<T> type) {
        return shared.informer(type, InformerOptions.ALL);
    }

    /**
     * Waits until all required informers have synced.
     *
     * @return false on a timeout
     */
    public boolean awaitSynced(Duration limit) throws InterruptedException {
        return CachedInformer.awaitSynced(required, limit);
    }

    /** Returns one object of each requested kind that has any. */
    public List<HasMetadata> samples() {
        return required.stream()
                .<HasMetadata>flatMap(informer -> informer.list().stream().limit(1))
                .toList();
    }

    /** The resources that {@link #awaitSynced} waits for. */
    public List<String> unsynced() {
        return CachedInformer.unsynced(required);
    }

    /**
     * Returns whether an informer is still reading its initial state. One that the server rejects,
     * or that cannot decode an object, is not: it may never sync.
     */
    public boolean isLoading() {
        return required.stream().anyMatch(CachedInformer::isLoading);
    }

    /** Describes an informer whose lists or watches keep failing, if there is one. */
    public Optional<String> findFailure() {
        return required.stream().flatMap(informer -> informer.findFailure().stream()).findFirst();
    }
}
