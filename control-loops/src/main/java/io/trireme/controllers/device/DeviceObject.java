package io.trireme.controllers.device;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.node.JsonNodeFactory;

/** An object of resource.k8s.io/v1. Readers share its trees and must not modify them. */
@JsonDeserialize(using = ValueDeserializer.None.class)
@JsonIgnoreProperties(ignoreUnknown = true)
public abstract sealed class DeviceObject implements HasMetadata
        permits DeviceClass, ResourceClaim, ResourceClaimTemplate, ResourceSlice {
    static final String GROUP = "resource.k8s.io";

    private ObjectMeta metadata;
    @JsonProperty JsonNode spec = JsonNodeFactory.instance.objectNode();

    @Override
    public ObjectMeta getMetadata() {
        return metadata;
    }

    @Override
    public void setMetadata(ObjectMeta metadata) {
        this.metadata = metadata;
    }

    /** Does nothing: the class determines the version. */
    @Override
    public void setApiVersion(String version) {}

    public JsonNode spec() {
        return spec;
    }

    public String name() {
        return metadata.getName();
    }

    public String uid() {
        return metadata.getUid();
    }

    public boolean stored() {
        return metadata.getResourceVersion() != null;
    }

    public long revision() {
        return Long.parseLong(metadata.getResourceVersion());
    }
}
