package io.trireme.apiserver.registry.custom;

import io.trireme.api.definition.CustomDefinition;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Trees;
import io.trireme.apiserver.registry.read.Listing;
import io.trireme.apiserver.registry.write.Updating;
import io.trireme.apiserver.registry.write.WriteContext;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import tools.jackson.databind.node.ObjectNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The CustomResourceDefinitions for whoever keeps them. Of several servers the one whose store
 * leads does it, so that two never accept the same name.
 */
public final class StoredDefinitions {
    private final Store store;
    private final Resource definitions;
    private final Listing listing;
    private final Updating updating;

    /** By the definition's name. Guarded by this. */
    private Map<String, Outline> outlines = Map.of();

    private record Outline(Revision revision, ObjectNode tree) {}

    public StoredDefinitions(
            Store store, Resource definitions, Listing listing, Updating updating) {
        this.store = store;
        this.definitions = definitions;
        this.listing = listing;
        this.updating = updating;
    }

    /**
     * The {@linkplain CustomDefinition#outline outlines} of the current definitions, in the order
     * of their names; none where another server keeps them. They are shared and must not be
     * changed.
     */
    List<ObjectNode> kept() throws InterruptedException {
        boolean leads = store.status().role() == StoreStatus.Role.LEADER;
        if (!leads || definitions.cache().snapshot().objects().isEmpty()) {
            return List.of();
        }
        listing.awaitPresent();
        return outlines();
    }

    /** Reads only the definitions that have changed since the last call. */
    private synchronized List<ObjectNode> outlines() {
        var next = new LinkedHashMap<String, Outline>();
        for (var object : definitions.cache().snapshot().objects()) {
            Optional.ofNullable(outlines.get(object.name()))
                    .filter(known -> known.revision().equals(object.revision()))
                    .or(() -> StoredObject.of(object).findLoaded().map(StoredDefinitions::outline))
                    .ifPresent(outline -> next.put(object.name(), outline));
        }
        outlines = next;
        return next.values().stream().map(Outline::tree).toList();
    }

    private static Outline outline(StoredObject object) {
        return new Outline(object.revision(), CustomDefinition.outline(object.json().bytes()));
    }

    /**
     * Writes a change of the stored object, unless it says nothing new.
     *
     * @return the object as it is afterwards
     */
    ObjectNode change(ObjectNode crd, String subresource, Consumer<ObjectNode> change)
            throws InterruptedException {
        var wanted = crd.deepCopy();
        change.accept(wanted);
        if (Trees.same(wanted, crd)) {
            return crd;
        }
        var context = WriteContext.ofServer(definitions, "", ObjectMeta.name(crd), subresource);
        return updating.find(
                        context,
                        Updating.Kind.INTERNAL,
                        live -> {
                            var object = live.deepCopy();
                            change.accept(object);
                            return new Updating.Changed(object, false);
                        })
                .map(updated -> updated.object().tree())
                .orElse(wanted);
    }
}
