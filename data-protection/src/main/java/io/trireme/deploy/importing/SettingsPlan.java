package io.trireme.deploy.importing;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.deploy.config.ConfigException;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The new cluster's settings, derived from the old one's objects and checked against them. Pure.
 */
final class SettingsPlan {
    private static final String SERVICE_CIDR = "service-cidr";
    private static final String CLUSTER_CIDR = "cluster-cidr";
    private static final String ISSUER = "service-account-issuer";
    private static final String AUDIENCES = "api-audiences";
    private static final String SERVICE_NAME = "kubernetes.default.svc.";
    private static final String DOMAIN_DEFAULT = "cluster.local";

    /** Flags whose effect the operator must set up again. */
    private static final String NOT_CARRIED =
            "audit-(policy|webhook-config)-file|oidc-issuer-url|(authentication|authorization)-config"
                    + "|(authentication-token|authorization)-webhook-config-file|token-auth-file"
                    + "|admission-control-config-file|disable-admission-plugins|feature-gates"
                    + "|runtime-config|service-node-port-range|cloud-provider";

    private final ClusterFacts facts;
    private final boolean k3s;
    private final List<String> certificateNames;
    private final SortedMap<String, String> server;
    private final List<String> warnings = new ArrayList<>();

    private SettingsPlan(
            ClusterFacts facts, boolean k3s, List<String> names, Map<String, String> given) {
        this.facts = facts;
        this.k3s = k3s;
        this.certificateNames = names;
        this.server = new TreeMap<>(given);
    }

    /**
     * @param certificateNames those of the old API server
     * @param given the operator's settings, which replace what is detected
     * @throws ConfigException if a range is unknown or contradicts the objects
     */
    static ImportedSettings plan(
            ClusterFacts facts,
            boolean k3s,
            List<String> certificateNames,
            Map<String, String> given) {
        return new SettingsPlan(facts, k3s, certificateNames, given).plan();
    }

    private ImportedSettings plan() {
        String domain = domain();
        planServiceRange();
        planPodRange();
        planTokens(domain);
        facts.flags.keySet().stream()
                .filter(flag -> flag.matches(NOT_CARRIED))
                .forEach(flag -> warnings.add("the old --" + flag + " is not carried over"));
        if (k3s) {
            warnings.add(
                    "k3s' Helm controller, ServiceLB and manifests directory stop working; what they created stays");
        }
        return new ImportedSettings(server, agentArguments(domain), apiNames(), warnings);
    }

    private String domain() {
        Optional<String> found =
                facts.findFlag("cluster-domain")
                        .or(
                                () ->
                                        certificateNames.stream()
                                                .filter(name -> name.startsWith(SERVICE_NAME))
                                                .map(name -> name.substring(SERVICE_NAME.length()))
                                                .findFirst());
        if (found.isEmpty()) {
            warnings.add("the cluster domain is unknown; " + DOMAIN_DEFAULT + " is assumed");
        }
        return found.orElse(DOMAIN_DEFAULT);
    }

    private void planServiceRange() {
        String allocators =
                Stream.of("serviceips", "secondaryserviceips")
                        .filter(facts.ranges::containsKey)
                        .map(facts.ranges::get)
                        .collect(Collectors.joining(","));
        Stream.of(
                        String.join(",", facts.serviceRanges),
                        facts.findFlag("service-cluster-ip-range").orElse(""),
                        allocators)
                .filter(range -> !range.isEmpty())
                .forEach(range -> server.putIfAbsent(SERVICE_CIDR, range));
        if (!server.containsKey(SERVICE_CIDR)) {
            throw new ConfigException(
                    "the old cluster's Service range is unknown; pass --set service-cidr=RANGE");
        }
        if (!facts.apiServiceIp.isEmpty() && !isServiceAddress(facts.apiServiceIp, 1)) {
            throw new ConfigException(
                    "service-cidr %s does not begin with %s, the Service kubernetes; pass the old range with --set service-cidr=RANGE"
                            .formatted(server.get(SERVICE_CIDR), facts.apiServiceIp));
        }
    }

    private boolean isServiceAddress(String address, int number) {
        return ranges(SERVICE_CIDR)
                .limit(1)
                .map(range -> range.masked().nth(BigInteger.valueOf(number)))
                .anyMatch(nth -> IpAddress.find(address).equals(Optional.of(nth)));
    }

    private void planPodRange() {
        facts.findFlag(CLUSTER_CIDR)
                .or(() -> Optional.of("10.42.0.0/16").filter(_ -> k3s))
                .ifPresent(range -> server.putIfAbsent(CLUSTER_CIDR, range));
        for (IpRange node :
                facts.podRanges.stream().flatMap(text -> IpRange.find(text).stream()).toList()) {
            if (ranges(CLUSTER_CIDR).noneMatch(range -> range.holds(node))) {
                throw new ConfigException(
                        "a Node has the pod range %s, but cluster-cidr is %s; pass the old range with --set cluster-cidr=RANGE"
                                .formatted(node, server.getOrDefault(CLUSTER_CIDR, "unknown")));
            }
            server.putIfAbsent(
                    "node-cidr-mask-size-" + (node.address().isV4() ? "ipv4" : "ipv6"),
                    Integer.toString(node.length()));
        }
        if (!server.containsKey(CLUSTER_CIDR)) {
            warnings.add(
                    "the pod range is unknown, so `init` uses its default; if the CNI plugin has another, pass --set cluster-cidr=RANGE");
        }
    }

    private Stream<IpRange> ranges(String key) {
        return Stream.of(server.getOrDefault(key, "").split(","))
                .flatMap(text -> IpRange.find(text.strip()).stream());
    }

    private void planTokens(String domain) {
        String usual = "https://" + SERVICE_NAME + domain;
        if (!k3s && facts.findFlag(ISSUER).isEmpty() && !server.containsKey(ISSUER)) {
            warnings.add(
                    "the tokens' issuer is unknown; if it was not %s, pass --set %s=URL"
                            .formatted(usual, ISSUER));
        }
        server.putIfAbsent(ISSUER, facts.findFlag(ISSUER).orElse(usual));
        facts.issuers.stream()
                .filter(issuer -> !issuer.equals(server.get(ISSUER)))
                .forEach(
                        issuer -> warnings.add("tokens of the issuer " + issuer + " stop working"));
        facts.findFlag(AUDIENCES)
                .or(() -> Optional.of(usual + ",k3s").filter(_ -> k3s))
                .ifPresent(audiences -> server.putIfAbsent(AUDIENCES, audiences));
        facts.findFlag("service-account-jwks-uri")
                .ifPresent(uri -> server.putIfAbsent("service-account-jwks-uri", uri));
    }

    /** The old add-ons keep running, so the agents leave their work to them. */
    private List<String> agentArguments(String domain) {
        var arguments = new ArrayList<String>();
        var disabled = new ArrayList<String>();
        // k3s' flannel ends with k3s, and plugins such as Multus or Istio's only add to it.
        boolean hadOwnNetwork = k3s && !"none".equals(facts.flags.get("flannel-backend"));
        if (facts.hasNetworkPlugin && !hadOwnNetwork) {
            disabled.add("network");
        }
        if (facts.hasKubeProxy) {
            disabled.add("proxy");
        }
        if (IpAddress.find(facts.dnsServiceIp).isPresent()) {
            disabled.add("dns");
            if (!isServiceAddress(facts.dnsServiceIp, 10)) {
                arguments.add("--cluster-dns=" + facts.dnsServiceIp);
            }
        }
        if (!domain.equals(DOMAIN_DEFAULT)) {
            arguments.add("--cluster-domain=" + domain);
        }
        if (!disabled.isEmpty()) {
            arguments.add("--disable=" + String.join(",", disabled));
        }
        return arguments;
    }

    /** A node's address in the servers' certificates would keep it from getting its own. */
    private List<String> apiNames() {
        return certificateNames.stream()
                .filter(
                        name ->
                                !name.matches(
                                        "localhost|kubernetes(\\.default(\\.svc(\\.cluster\\.local)?)?)?"))
                .filter(
                        name ->
                                !facts.nodeAddresses.contains(
                                        IpAddress.find(name)
                                                .map(IpAddress::canonical)
                                                .orElse(name)))
                .filter(name -> IpAddress.find(name).filter(IpAddress::isLoopback).isEmpty())
                .filter(name -> !isServiceAddress(name, 1))
                .toList();
    }
}
