package io.trireme.apiserver.registry.write;

import io.trireme.api.apply.ManagedFields;
import io.trireme.api.apply.ObjectVersions;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.ObjectStorage;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/** Keeps managedFields with every write that is not an apply. */
public final class Ownership {
    private final Clock clock;

    public Ownership(Clock clock) {
        this.clock = clock;
    }

    public ObjectNode created(WriteContext context, ObjectNode object) {
        return track(context, Optional.empty(), object);
    }

    ObjectNode updated(WriteContext context, ObjectNode before, ObjectNode after) {
        return track(context, Optional.of(before), after);
    }

    /**
     * Removes managedFields from an object that is too large to store with them. An apply fails
     * instead, because the next apply depends on them.
     *
     * @return whether the object changed
     */
    static boolean dropIfTooLarge(WriteContext context, ObjectNode object, int sizeBytes) {
        return sizeBytes > ObjectStorage.OBJECT_BYTES_MAX
                && !context.options().apply()
                && ObjectMeta.of(object).remove("managedFields") != null;
    }

    /** As in Kubernetes, what was written by way of a Scale has no time. */
    static String time(WriteContext context, Clock clock) {
        return context.subresource().equals("scale") ? "" : clock.seconds();
    }

    static ObjectVersions versions(WriteContext context) {
        return context.resource().is("autoscaling", "horizontalpodautoscalers")
                ? new AutoscalerVersions()
                : context.resource().view().versions();
    }

    private ObjectNode track(WriteContext context, Optional<ObjectNode> before, ObjectNode after) {
        var definition = context.resource().definition();
        return ManagedFields.trackUpdate(
                before,
                after,
                definition.schema(),
                context.manager(),
                definition.kind().groupVersion(),
                context.subresource(),
                time(context, clock),
                versions(context),
                context.resource().rules().fieldsPutBack(context.subresource()));
    }
}
