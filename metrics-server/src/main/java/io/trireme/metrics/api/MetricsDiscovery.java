package io.trireme.metrics.api;

import io.trireme.api.GroupVersion;
import io.trireme.api.discovery.MergedDiscovery;
import io.trireme.api.text.Sha256;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Optional;

/** The documents that describe the API. */
final class MetricsDiscovery {
    static final GroupVersion VERSION = new GroupVersion("metrics.k8s.io", "v1beta1");

    /** As in metrics-server's manifest, so that applying it conflicts with no field. */
    static final int PRIORITY = 100;

    static final String ROOT = "/apis/" + VERSION;
    static final String OPEN_API_PATH = "/openapi/v3" + ROOT;

    private MetricsDiscovery() {}

    static ObjectNode resourceList() {
        var list =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", "APIResourceList")
                        .put("apiVersion", "v1")
                        .put("groupVersion", VERSION.toString());
        var resources = list.putArray("resources");
        for (MetricsKind kind : MetricsKind.values()) {
            resources
                    .addObject()
                    .put("name", kind.plural)
                    .put("singularName", "")
                    .put("namespaced", kind.namespaced)
                    .put("kind", kind.kind)
                    .putArray("verbs")
                    .add("get")
                    .add("list");
        }
        return list;
    }

    static MergedDiscovery.RemoteVersion version() {
        return new MergedDiscovery.RemoteVersion(
                VERSION,
                PRIORITY,
                PRIORITY,
                Optional.of(MergedDiscovery.resources(resourceList())),
                true);
    }

    static byte[] openApi() {
        try (var in = MetricsDiscovery.class.getResourceAsStream("openapi.json")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The entry of the OpenAPI index. Clients cache the document under its hash. */
    static String openApiUrl() {
        return OPEN_API_PATH
                + "?hash="
                + HexFormat.of().withUpperCase().formatHex(Sha256.of(openApi()));
    }
}
