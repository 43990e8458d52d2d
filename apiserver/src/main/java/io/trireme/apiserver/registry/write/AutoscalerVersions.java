package io.trireme.apiserver.registry.write;

import io.trireme.api.apply.ObjectVersions;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.codec.protobuf.ShownFields;
import io.trireme.api.kinds.workload.AutoscalingForms;
import io.trireme.api.schema.Schema;
import io.trireme.api.schema.SchemaCatalog;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/** The two versions of a HorizontalPodAutoscaler, whose managers own different paths. */
final class AutoscalerVersions implements ObjectVersions {
    @Override
    public Optional<Versioned> find(ObjectNode object, Schema schema, String apiVersion) {
        if (object.isEmpty() || object.path("apiVersion").asString("").equals(apiVersion)) {
            return Optional.of(new Versioned(object, schema));
        }
        Optional<ObjectNode> converted =
                switch (apiVersion) {
                    case "autoscaling/v1" -> Optional.of(AutoscalingForms.toV1(object));
                    case "autoscaling/v2" -> Optional.of(AutoscalingForms.toV2(object));
                    case String _ -> Optional.empty();
                };
        String definition =
                "io.k8s.api." + apiVersion.replace('/', '.') + ".HorizontalPodAutoscaler";
        return converted.map(one -> asGoStruct(one, definition));
    }

    /** Kubernetes converts structs, which drop empty maps and show required fields. */
    private static Versioned asGoStruct(ObjectNode object, String definition) {
        Schema schema = SchemaCatalog.builtIn().require(definition);
        ObjectNode decoded = ObjectDecoder.conform(object, schema).object();
        ShownFields.of(definition).fill(decoded);
        return new Versioned(decoded, schema);
    }
}
