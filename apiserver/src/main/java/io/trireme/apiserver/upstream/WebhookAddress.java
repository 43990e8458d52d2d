package io.trireme.apiserver.upstream;

import io.trireme.api.kinds.Fields;
import io.trireme.serving.client.UrlAuthority;

import tools.jackson.databind.JsonNode;

import java.net.URI;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Where a webhook is reached: {@code clientConfig} of an object that has passed validation.
 *
 * @param service empty for a webhook that is named by its URL
 * @param serverName what its certificate has to name
 * @param path begins with a slash; without a query
 * @param caBundle PEM, in Base64; empty for the authorities that this machine trusts
 */
public record WebhookAddress(
        Optional<Service> service, String serverName, int port, String path, String caBundle) {
    private static final int HTTPS_PORT = 443;

    /** The Service behind which it stands. */
    public record Service(String namespace, String name) {}

    /**
     * @throws IllegalArgumentException if its URL is none
     */
    public static WebhookAddress of(JsonNode clientConfig) {
        String caBundle = Fields.text(clientConfig, "caBundle");
        var service = clientConfig.path("service");
        if (service.isObject()) {
            var named =
                    new Service(Fields.text(service, "namespace"), Fields.text(service, "name"));
            String path = Fields.text(service, "path");
            int port = (int) Fields.number(service, "port");
            return new WebhookAddress(
                    Optional.of(named),
                    named.name() + "." + named.namespace() + ".svc",
                    port == 0 ? HTTPS_PORT : port,
                    clean(path),
                    caBundle);
        }
        var url = URI.create(Fields.text(clientConfig, "url"));
        var authority = UrlAuthority.require(url);
        return new WebhookAddress(
                Optional.empty(),
                authority.host(),
                authority.port(),
                clean(url.getRawPath()),
                caBundle);
    }

    /**
     * Go's {@code path.Clean}, which Kubernetes applies. envtest writes URLs such as {@code
     * https://host//mutate}, which a Go server would redirect.
     */
    private static String clean(String path) {
        var segments = new ArrayDeque<String>();
        for (String segment : path.split("/", -1)) {
            switch (segment) {
                case "", "." -> {}
                case ".." -> segments.pollLast();
                default -> segments.add(segment);
            }
        }
        return "/" + String.join("/", segments);
    }

    /** As it is shown in messages; the port is left out where the URL leaves it out. */
    String url(String query) {
        boolean shown = service.isPresent() || port != HTTPS_PORT;
        return "https://" + authority(shown) + path + "?" + query;
    }

    String authority(boolean withPort) {
        String host = serverName.indexOf(':') < 0 ? serverName : "[" + serverName + "]";
        return withPort ? host + ":" + port : host;
    }
}
