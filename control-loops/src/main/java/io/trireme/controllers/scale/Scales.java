package io.trireme.controllers.scale;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.ResourceType;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.discovery.ServedResource;

import java.util.Optional;

/** Reads and sets scales. Each call asks the server: scales are cached nowhere. */
public final class Scales {
    private static final String SCALE = "scale";

    private final MetadataCaches resources;
    private final ApiClient client;

    public Scales(MetadataCaches resources, ApiClient client) {
        this.resources = requireNonNull(resources, "resources");
        this.client = requireNonNull(client, "client");
    }

    /** The resource of a kind, in whatever version it is served. */
    public Optional<ServedResource> resource(String apiVersion, String kind) {
        return resources.resource(apiVersion, kind);
    }

    /**
     * @throws ApiClientException 404 when there is no such object, or it has no scale
     */
    public Scale require(ServedResource resource, ObjectKey key) throws InterruptedException {
        return client(resource).requireSubresource(key, SCALE);
    }

    /**
     * Sets the wanted replicas.
     *
     * @throws ApiClientException 409 when the object has changed since the scale was read
     */
    public Scale update(ServedResource resource, Scale scale) throws InterruptedException {
        return client(resource).updateSubresource(scale, SCALE);
    }

    private ResourceClient<Scale> client(ServedResource resource) {
        return client.resource(
                new ResourceType<>(
                        Scale.class,
                        resource.group(),
                        resource.version(),
                        resource.resource(),
                        resource.namespaced()));
    }
}
