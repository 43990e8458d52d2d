package io.trireme.operations.join;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.pki.Issued;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Raft leader's loop that keeps a member's address in {@code cluster-info}. An annotation
 * records an address while it is a member's, which later tells a server that has moved or gone from
 * a balancer that an operator has entered.
 *
 * @param apis the API addresses of all members
 */
public record ClusterInfoAddress(
        ServerConfig config, ObjectReader objects, ApiClient admin, Supplier<List<HostPort>> apis) {
    private static final String ANNOTATION = "trireme.io/server-address";
    private static final ObjectKey KEY = new ObjectKey("kube-public", "cluster-info");
    private static final Pattern SERVER = Pattern.compile("(?<=https://)[^\\s\"'/]+");
    private static final Duration PERIOD = Duration.ofSeconds(3);

    public BackgroundLoop start(BooleanSupplier leads) {
        var loop =
                FeatureLoops.of(
                        "cluster-info",
                        "cannot update cluster-info",
                        Duration.ofSeconds(30),
                        () -> {
                            var info =
                                    objects.find(
                                            new GroupResource("", "configmaps"),
                                            KEY.namespace(),
                                            KEY.name());
                            if (info.isPresent() && leads.getAsBoolean()) {
                                reconcile(info.get());
                            }
                            return PERIOD;
                        });
        loop.start();
        return loop;
    }

    private void reconcile(JsonNode info) throws IOException, InterruptedException {
        String text = info.at("/data/kubeconfig").asString("");
        Optional<HostPort> published =
                Optional.of(SERVER.matcher(text))
                        .filter(Matcher::find)
                        .map(Matcher::group)
                        .flatMap(HostPort::parse);
        if (published.isEmpty()) {
            return;
        }
        Optional<HostPort> recorded =
                HostPort.parse(info.at("/metadata/annotations").path(ANNOTATION).asString(""));
        List<HostPort> current =
                Stream.concat(Stream.of(config.apiForClients()), apis.get().stream())
                        .filter(api -> !api.isEverywhere())
                        .toList();
        if (current.contains(published.get())) {
            if (!recorded.equals(published)) {
                publish(info, text, published.get());
            }
        } else if (!current.isEmpty()
                && (recorded.isPresent()
                        ? recorded.equals(published)
                        : isUncertified(published.get()))) {
            publish(info, text, current.getFirst());
        }
    }

    /**
     * Decides for stored data without the annotation. A working balancer's name is in every
     * certificate.
     */
    private boolean isUncertified(HostPort address) throws IOException {
        return !Issued.read(config.apiCertificate()).covers(address.host());
    }

    private void publish(JsonNode info, String text, HostPort address) throws InterruptedException {
        var metadata =
                Map.of(
                        "resourceVersion",
                        info.at("/metadata/resourceVersion").asString(""),
                        "annotations",
                        Map.of(ANNOTATION, address.toString()));
        var data = Map.of("kubeconfig", SERVER.matcher(text).replaceFirst(address.toString()));
        try {
            var _ =
                    admin.resource(ConfigMap.class)
                            .patch(
                                    KEY,
                                    PatchType.MERGE,
                                    Map.of("metadata", metadata, "data", data));
        } catch (ApiClientException e) {
            if (!e.isConflict()) {
                throw e;
            }
        }
    }
}
