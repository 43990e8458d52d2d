package io.trireme.apiserver.registry;

import static java.util.Objects.requireNonNull;

import io.trireme.api.kinds.catalog.FeatureGate;
import io.trireme.apiserver.authorization.AuthorizationConfig;
import io.trireme.apiserver.registry.admission.AdmissionConfig;
import io.trireme.apiserver.registry.connect.KubeletConfig;
import io.trireme.apiserver.registry.service.ServiceNetwork;
import io.trireme.apiserver.tokens.TokenIssuer;
import io.trireme.apiserver.upstream.ClientIdentity;
import io.trireme.apiserver.upstream.UpstreamConfig;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How the registry behaves.
 *
 * @param services what is given to Services
 * @param endpoint who this server is, and how others reach it
 * @param others how this server reaches others
 * @param eventTtl how long Events live after their last write; up to a minute more
 * @param allowPrivileged whether pods may have privileged containers
 * @param features feature gates that are on
 * @param tokens who signs service account tokens; empty if nobody does
 * @param admission the settings of the built-in admission plugins
 */
public record RegistryConfig(
        ServiceNetwork services,
        Endpoint endpoint,
        OtherServers others,
        Duration eventTtl,
        boolean allowPrivileged,
        Set<FeatureGate> features,
        Optional<TokenIssuer> tokens,
        AdmissionConfig admission) {
    public RegistryConfig {
        requireNonNull(services, "services");
        requireNonNull(endpoint, "endpoint");
        requireNonNull(others, "others");
        features = Set.copyOf(features);
        requireNonNull(tokens, "tokens");
        if (!eventTtl.isPositive()) {
            throw new IllegalArgumentException("event ttl " + eventTtl);
        }
    }

    /** With Kubernetes' default admission plugins. */
    public RegistryConfig(
            ServiceNetwork services,
            Endpoint endpoint,
            OtherServers others,
            Duration eventTtl,
            boolean allowPrivileged,
            Set<FeatureGate> features,
            Optional<TokenIssuer> tokens) {
        this(
                services,
                endpoint,
                others,
                eventTtl,
                allowPrivileged,
                features,
                tokens,
                AdmissionConfig.DEFAULT);
    }

    /**
     * This server.
     *
     * @param address its endpoint of the Service {@code kubernetes}, of the family of the first
     *     range for Services; empty: it is none of the endpoints
     * @param port the same on all servers
     * @param identity what its Lease says; empty: it has none
     * @param listeners the addresses and ports that no Service may take, each as {@code
     *     ADDRESS/PORT}
     */
    public record Endpoint(
            Optional<String> address,
            int port,
            Optional<Identity> identity,
            List<String> listeners) {
        public Endpoint {
            requireNonNull(address, "address");
            requireNonNull(identity, "identity");
            listeners = List.copyOf(listeners);
        }
    }

    /**
     * By what a server is known.
     *
     * @param name no other server has it
     * @param host the machine's name
     * @param address host and port under which the other servers reach it
     */
    public record Identity(String name, String host, String address) {
        public Identity {
            requireNonNull(name, "name");
            requireNonNull(host, "host");
            requireNonNull(address, "address");
        }
    }

    /**
     * The servers that are called.
     *
     * @param upstream which may be
     * @param kubelets how those of nodes are
     * @param frontProxy who this server is to aggregated API servers. Empty: they take all requests
     *     that are passed on for anonymous ones
     * @param authorization the authorization webhooks, in their order with the built-in authorizers
     */
    public record OtherServers(
            UpstreamConfig upstream,
            KubeletConfig kubelets,
            Optional<ClientIdentity> frontProxy,
            AuthorizationConfig authorization) {
        public OtherServers {
            requireNonNull(upstream, "upstream");
            requireNonNull(kubelets, "kubelets");
            requireNonNull(frontProxy, "frontProxy");
            requireNonNull(authorization, "authorization");
        }
    }

    /** Kubernetes' own defaults, but that privileged containers are allowed, as in all clusters. */
    public static RegistryConfig defaults() {
        return new RegistryConfig(
                new ServiceNetwork("10.0.0.0/24", 30000, 32767),
                new Endpoint(Optional.empty(), 6443, Optional.empty(), List.of()),
                new OtherServers(
                        UpstreamConfig.defaults(),
                        KubeletConfig.defaults(),
                        Optional.empty(),
                        AuthorizationConfig.DEFAULT),
                Duration.ofHours(1),
                true,
                Set.of(),
                Optional.empty());
    }

    public RegistryConfig withServiceCidr(String cidr) {
        return with(new ServiceNetwork(cidr, services.nodePortMin(), services.nodePortMax()));
    }

    public RegistryConfig withNodePorts(int min, int max) {
        return with(new ServiceNetwork(services.cidr(), min, max));
    }

    private RegistryConfig with(ServiceNetwork changed) {
        return new RegistryConfig(
                changed, endpoint, others, eventTtl, allowPrivileged, features, tokens, admission);
    }

    public RegistryConfig withAdvertised(Optional<String> address, int port) {
        return with(new Endpoint(address, port, endpoint.identity(), endpoint.listeners()));
    }

    public RegistryConfig withIdentity(Identity identity) {
        return with(
                new Endpoint(
                        endpoint.address(),
                        endpoint.port(),
                        Optional.of(identity),
                        endpoint.listeners()));
    }

    public RegistryConfig withListeners(List<String> listeners) {
        return with(
                new Endpoint(endpoint.address(), endpoint.port(), endpoint.identity(), listeners));
    }

    private RegistryConfig with(Endpoint changed) {
        return new RegistryConfig(
                services, changed, others, eventTtl, allowPrivileged, features, tokens, admission);
    }

    public RegistryConfig withUpstream(UpstreamConfig upstream, KubeletConfig kubelets) {
        return with(
                new OtherServers(upstream, kubelets, others.frontProxy(), others.authorization()));
    }

    public RegistryConfig withFrontProxy(Optional<ClientIdentity> identity) {
        return with(
                new OtherServers(
                        others.upstream(), others.kubelets(), identity, others.authorization()));
    }

    public RegistryConfig withAuthorization(AuthorizationConfig chain) {
        return with(
                new OtherServers(others.upstream(), others.kubelets(), others.frontProxy(), chain));
    }

    private RegistryConfig with(OtherServers changed) {
        return new RegistryConfig(
                services,
                endpoint,
                changed,
                eventTtl,
                allowPrivileged,
                features,
                tokens,
                admission);
    }

    public RegistryConfig withAllowPrivileged(boolean allowed) {
        return new RegistryConfig(
                services, endpoint, others, eventTtl, allowed, features, tokens, admission);
    }

    public RegistryConfig withFeatures(Set<FeatureGate> on) {
        return new RegistryConfig(
                services, endpoint, others, eventTtl, allowPrivileged, on, tokens, admission);
    }

    public RegistryConfig withTokens(TokenIssuer issuer) {
        return new RegistryConfig(
                services,
                endpoint,
                others,
                eventTtl,
                allowPrivileged,
                features,
                Optional.of(issuer),
                admission);
    }

    public RegistryConfig withAdmission(AdmissionConfig changed) {
        return new RegistryConfig(
                services, endpoint, others, eventTtl, allowPrivileged, features, tokens, changed);
    }
}
