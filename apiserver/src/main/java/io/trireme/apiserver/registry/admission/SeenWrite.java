package io.trireme.apiserver.registry.admission;

import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.Schema;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.object.Trees;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A request with its objects in the version that a webhook or policy matched.
 *
 * @param matched the requested resource or an equivalent one
 * @param schema of the objects
 * @param toRequested converts an object back to the requested version
 */
public record SeenWrite(
        AdmissionRequest request,
        ResourceDefinition matched,
        Optional<ObjectNode> object,
        Optional<ObjectNode> before,
        Schema schema,
        UnaryOperator<ObjectNode> toRequested) {
    /**
     * @throws ApiStatusException 500 if the objects cannot be converted
     */
    public static SeenWrite of(
            AdmissionRequest request, ResourceDefinition matched, Surroundings around) {
        var target = request.target();
        if (request.isPart()) {
            // A Scale or a Binding is the same in every version of its resource.
            return new SeenWrite(
                    request,
                    matched,
                    request.object(),
                    request.before(),
                    target.schema(),
                    UnaryOperator.identity());
        }
        UnaryOperator<ObjectNode> toMatched =
                one -> convert(request, one, target.definition(), matched, around);
        return new SeenWrite(
                request,
                matched,
                request.object().map(toMatched),
                request.before().map(toMatched),
                matched.schema(),
                one -> convert(request, one, matched, target.definition(), around));
    }

    /** Returns the object itself if it is in that version already. */
    private static ObjectNode convert(
            AdmissionRequest request,
            ObjectNode object,
            ResourceDefinition from,
            ResourceDefinition to,
            Surroundings around) {
        if (from.custom().isEmpty()) {
            return from.kind().equals(to.kind()) ? object : around.convertBuiltIn(object, from, to);
        }
        String apiVersion = to.kind().groupVersion().toString();
        return request.target()
                .versions()
                .find(object, from.schema(), apiVersion)
                .orElseThrow(() ->
                        new ApiStatusException(ApiStatus.internal("no version " + apiVersion)))
                .object();
    }

    /**
     * Replaces the request's object with a mutated one. Its managedFields stay as they are.
     *
     * @param changed in the matched version; not modified
     * @return whether the object differs
     * @throws ApiStatusException the mutated object does not fit its schema
     */
    public boolean replace(ObjectNode changed) {
        if (Trees.same(changed, object.orElseThrow())) {
            return false;
        }
        var read = request.target().reader().apply(toRequested.apply(conformed(changed)));
        var present = request.object().orElseThrow();
        var owners = present.path("metadata").path("managedFields");
        if (read.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove("managedFields");
            if (!owners.isMissingNode()) {
                metadata.set("managedFields", owners);
            }
        }
        if (Trees.same(read, present)) {
            return false;
        }
        present.removeAll();
        present.setAll(read);
        return true;
    }

    /** A conversion expects an object that fits the schema of its version. */
    private ObjectNode conformed(ObjectNode changed) {
        return request.isPart() || matched.kind().equals(request.target().kind())
                ? changed
                : ObjectDecoder.conform(changed, schema).object();
    }
}
