package io.trireme.operations.addons;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.names.IpAddress;
import io.trireme.apiserver.ObjectReader;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.controllers.loadbalancer.AddressPool;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The built-in add-on {@code ingress}: {@code ingress.yaml} with the operator's options. */
public record IngressAddon(Optional<AddressPool> pool, ObjectReader reader) {
    public static final String NAME = "ingress";
    public static final String DEFAULT_IMAGE = "docker.io/library/traefik:v3.7.9";

    public static final String IMAGE = "image";
    public static final String ADDRESS = "address";
    public static final String REPLICAS = "replicas";
    public static final String READ_TIMEOUT = "read-timeout";

    /** {@code true} if something other than the pool gives the Service its address. */
    public static final String EXTERNAL = "external-load-balancer";

    /** The path of the Service, whose status has the address. */
    public static final String SERVICE = "/api/v1/namespaces/trireme-ingress/services/traefik";

    private static final String FILE = "ingress.yaml";
    private static final String NAMESPACE = "trireme-ingress";
    private static final String DEFAULT_CLASS = "ingressclass.kubernetes.io/is-default-class";
    private static final String GATEWAY_GROUP = "gateway.networking.k8s.io";

    /** Traefik serves no Gateway until it can watch all of these. */
    private static final List<GroupVersionKind> GATEWAY_KINDS =
            Stream.concat(
                            Stream.of(
                                            "GatewayClass",
                                            "Gateway",
                                            "HTTPRoute",
                                            "GRPCRoute",
                                            "TLSRoute",
                                            "BackendTLSPolicy")
                                    .map(kind -> new GroupVersionKind(GATEWAY_GROUP, "v1", kind)),
                            Stream.of(
                                    new GroupVersionKind(
                                            GATEWAY_GROUP, "v1beta1", "ReferenceGrant")))
                    .toList();

    /**
     * Traefik logs errors without end if it watches kinds that do not exist, so the manifests for
     * Gateways are the bundle's alternative.
     *
     * @throws ConfigException if an option is invalid
     * @throws RejectedException if no address is available
     */
    Bundle render(Map<String, String> options) {
        if (!options.getOrDefault(IMAGE, DEFAULT_IMAGE).matches("[A-Za-z0-9][!-~]{0,500}")) {
            throw new ConfigException("--image must be the name of an image");
        }
        if (!options.getOrDefault(REPLICAS, "2").matches("[1-9][0-9]{0,2}")) {
            throw new ConfigException("--replicas must be between 1 and 999");
        }
        if (!options.getOrDefault(READ_TIMEOUT, "0").matches("[0-9]{1,6}(ms|s|m|h)?")) {
            throw new ConfigException("--read-timeout must be a duration such as 90s or 10m, or 0");
        }
        requireAddress(options);
        List<Manifest> gateways = manifests(options, true);
        return new Bundle(
                NAMESPACE, manifests(options, false), gateways, GATEWAY_KINDS, Optional.empty());
    }

    List<String> notes(Map<String, String> options) {
        String image = options.getOrDefault(IMAGE, DEFAULT_IMAGE);
        String replicas = options.getOrDefault(REPLICAS, "2");
        String address =
                options.getOrDefault(
                        ADDRESS, isExternal(options) ? "from your load balancer" : "from the pool");
        var notes = new ArrayList<String>();
        notes.add("Image %s, %s replicas, address %s.".formatted(image, replicas, address));
        findOtherDefaultClass()
                .ifPresent(other -> notes.add("The IngressClass " + other + " stays the default."));
        return notes;
    }

    private void requireAddress(Map<String, String> options) {
        Optional<String> address = Optional.ofNullable(options.get(ADDRESS));
        if (address.filter(text -> IpAddress.findStrict(text).isEmpty()).isPresent()) {
            throw new ConfigException("--address must be an IP address");
        }
        if (isExternal(options)) {
            return;
        }
        if (pool.isEmpty()) {
            throw new RejectedException(
                    """
                    the ingress needs a floating address, and the cluster has no load-balancer-pool. \
                    Give it an unused address of the nodes' subnet, and run this command again:
                      trireme config set load-balancer-pool=%1$s-%1$s
                    With MetalLB or a cloud's load balancer, pass --external-load-balancer instead.\
                    """
                            .formatted(address.orElse("ADDRESS")));
        }
        if (address.isEmpty()) {
            return;
        }
        if (!pool.get().holds(address.get())) {
            var spans =
                    pool.get().spans().stream()
                            .map(one -> one.first().canonical() + "-" + one.last().canonical());
            throw new ConfigException(
                    "%s is not in load-balancer-pool, which has %s"
                            .formatted(address.get(), String.join(", ", spans.toList())));
        }
        Optional<String> holder =
                reader.stream(new GroupResource("", "services"), "")
                        .filter(one ->
                                hasAddress(one, address.get()) && !new Ownership(NAME).owns(one))
                        .map(one -> one.path("metadata"))
                        .map(one ->
                                one.path("namespace").asString()
                                        + "/"
                                        + one.path("name").asString())
                        .findFirst();
        if (holder.isPresent()) {
            throw new RejectedException(
                    address.get() + " is in use by the Service " + holder.get());
        }
    }

    private static boolean hasAddress(JsonNode service, String address) {
        return service.at("/status/loadBalancer/ingress")
                .valueStream()
                .map(one -> IpAddress.find(one.path("ip").asString("")))
                .anyMatch(IpAddress.find(address)::equals);
    }

    private List<Manifest> manifests(Map<String, String> options, boolean gateways) {
        var manifests = new ArrayList<Manifest>();
        for (Manifest manifest : ManifestText.parse(FILE, template())) {
            ObjectNode object = manifest.tree();
            switch (manifest.written().kind()) {
                case "Deployment" -> configure(object, options, gateways);
                case "Service" -> {
                    if (options.containsKey(ADDRESS)) {
                        object.withObject("/spec").put("loadBalancerIP", options.get(ADDRESS));
                    }
                }
                case "IngressClass" ->
                        object.withObject("/metadata/annotations")
                                .put(
                                        DEFAULT_CLASS,
                                        String.valueOf(findOtherDefaultClass().isEmpty()));
                default -> {}
            }
            if (gateways || !manifest.written().group().equals(GATEWAY_GROUP)) {
                manifests.add(Manifest.of(FILE, manifest.line(), object));
            }
        }
        return manifests;
    }

    private static void configure(
            ObjectNode deployment, Map<String, String> options, boolean gateways) {
        deployment
                .withObject("/spec")
                .put("replicas", Integer.parseInt(options.getOrDefault(REPLICAS, "2")));
        var container = (ObjectNode) deployment.at("/spec/template/spec/containers/0");
        container.put("image", options.getOrDefault(IMAGE, DEFAULT_IMAGE));
        if (options.containsKey(READ_TIMEOUT)) {
            for (String entryPoint : List.of("web", "websecure")) {
                container
                        .withArrayProperty("args")
                        .add(
                                "--entryPoints.%s.transport.respondingTimeouts.readTimeout=%s"
                                        .formatted(entryPoint, options.get(READ_TIMEOUT)));
            }
        }
        if (!gateways) {
            container
                    .withArrayProperty("args")
                    .removeIf(one -> one.asString().startsWith("--providers.kubernetesGateway"));
        }
    }

    private Optional<String> findOtherDefaultClass() {
        return reader.stream(new GroupResource("networking.k8s.io", "ingressclasses"), "")
                .map(one -> one.path("metadata"))
                .filter(one ->
                        one.path("annotations").path(DEFAULT_CLASS).asString("").equals("true"))
                .map(one -> one.path("name").asString(""))
                .filter(name -> !name.equals("traefik"))
                .findFirst();
    }

    private static boolean isExternal(Map<String, String> options) {
        return Boolean.parseBoolean(options.get(EXTERNAL));
    }

    private static String template() {
        try (InputStream in = IngressAddon.class.getResourceAsStream(FILE)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
