package io.trireme.controllers;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.informer.RequiredInformers;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.cache.MetadataCaches;

import java.util.function.Supplier;

/**
 * What a controller is made of; each takes what it needs.
 *
 * @param caches those that several controllers read, with their indexes
 * @param metadata of objects of any kind
 * @param informers for kinds that few controllers read; it waits for all that it asks for
 */
record ControllerParts(
        ControllerManagerConfig config,
        ClusterCaches caches,
        MetadataCaches metadata,
        RequiredInformers informers,
        MetricRegistry metrics) {
    int workers() {
        return config.selection().workers();
    }

    Supplier<String> rootCertificates() {
        return keys().cas().orElse(config.cluster()::rootCertificates);
    }

    NetworkConfig network() {
        return config.cluster().network();
    }

    ClusterKeys keys() {
        return config.cluster().keys();
    }
}
