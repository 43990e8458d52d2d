package io.trireme.operations.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;
import io.trireme.client.Fence;
import io.trireme.operations.addons.AddonStore.Spec;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The set of workers: one for each add-on while this server is the Raft leader. */
final class AddonController implements AutoCloseable {
    private final AddonStore store;
    private final ApiClient admin;
    private final ObjectReader reader;
    private final Predicate<GroupVersionKind> served;
    private final Map<String, AddonWorker> workers = new TreeMap<>();
    private final ManifestBudget budget = new ManifestBudget(Runtime.getRuntime().maxMemory() / 16);
    private Optional<Fence> fence = Optional.empty();
    private boolean closed;

    AddonController(
            AddonStore store,
            ApiClient admin,
            ObjectReader reader,
            Predicate<GroupVersionKind> served) {
        this.store = store;
        this.admin = admin;
        this.reader = reader;
        this.served = served;
    }

    /** For one thread. A cluster without add-ons gets no write. */
    void step(boolean leads, Map<String, Spec> specs) {
        // A deposed leader that has not noticed yet may take the fence once more.
        if (!leads || fence.filter(store::isSuperseded).isPresent()) {
            fence = Optional.empty();
            run(Map.of());
        }
        if (leads && fence.isEmpty() && !specs.isEmpty()) {
            Fence taken = store.takeFence();
            // An older spec would prune the objects of the newest, so no worker starts before this.
            store.catchUp();
            fence = Optional.of(taken);
            run(store.localSpecs());
        } else if (leads) {
            run(specs);
        }
    }

    private synchronized void run(Map<String, Spec> specs) {
        for (String name : List.copyOf(workers.keySet())) {
            if (!specs.containsKey(name)) {
                workers.remove(name).stop();
            }
        }
        if (!closed) {
            specs.forEach((name, spec) ->
                    workers.computeIfAbsent(name, _ -> start(name, spec)).offer(spec));
        }
    }

    private AddonWorker start(String name, Spec spec) {
        var ownership = new Ownership(name);
        Fence held = fence.orElseThrow();
        var client =
                new DynamicClient(admin.withFence(held).withUserAgent(ownership.fieldManager()));
        var applier = new Applier(ownership, client, reader);
        var parts = new AddonSync.Parts(ownership, store, held, client, reader, served, applier);
        var worker = new AddonWorker(parts, budget, spec);
        worker.start();
        return worker;
    }

    @Override
    public synchronized void close() {
        closed = true;
        run(Map.of());
    }
}
