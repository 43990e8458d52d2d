package io.trireme.protection.importing;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.config.CertificateNames;
import io.trireme.config.ConfigException;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The new cluster's settings, derived from the old one's objects and checked against them. Pure.
 */
final class SettingsPlan {
    static final String SERVICE_CIDR = "service-cidr";
    static final String CLUSTER_CIDR = "cluster-cidr";
    private static final String ISSUER = "service-account-issuer";
    private static final String AUDIENCES = "api-audiences";
    private static final String SERVICE_NAME = "kubernetes.default.svc.";
    private static final String DOMAIN_DEFAULT = "cluster.local";

    private final ClusterFacts facts;
    private final boolean k3s;
    private final List<String> certificateNames;
    private final SortedMap<String, String> server;
    private final SortedMap<String, String> agent;
    private final Findings findings;

    /**
     * @param certificateNames those of the old API server
     * @param settings the operator's and those of the old flags, which this plan completes
     */
    SettingsPlan(
            ClusterFacts facts, boolean k3s, List<String> certificateNames, FlagTransfer settings) {
        this.facts = facts;
        this.k3s = k3s;
        this.certificateNames = certificateNames;
        this.server = settings.server;
        this.agent = settings.agent;
        this.findings = settings.findings;
    }

    /**
     * @throws ConfigException if a range is unknown or contradicts the objects
     */
    ImportedSettings plan() {
        String domain = domain();
        planServiceRange();
        planPodRange();
        planTokens(domain);
        var network = new OldNetwork(facts, k3s, findings);
        network.plan(server);
        planAgent(domain, network.disabledParts());
        ApiNames names = planNames();
        List<String> destinations = network.destinations(server);
        reportUnknownSettings();
        return new ImportedSettings(
                server,
                agent.entrySet().stream()
                        .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
                        .toList(),
                names.shared(),
                names.byNode(),
                facts.endpoints.stream().filter(host -> !host.equals(facts.apiServiceIp)).toList(),
                destinations,
                List.copyOf(findings.warnings));
    }

    private void reportUnknownSettings() {
        String reason = "unknown settings, which may protect the cluster";
        facts.unreadable.forEach(object -> findings.lost.add(reason, object + " cannot be parsed"));
        String noFlags =
                "the flags of kube-apiserver are neither in the source nor in a kube-apiserver.yaml beside --old-pki";
        if (!facts.flags.knows(OldFlags.API_SERVER)) {
            if (facts.hasKubeadmConfig) {
                findings.lost.add(reason, noFlags);
            } else {
                findings.warnings.add(noFlags);
            }
        }
        if (k3s) {
            findings.warnings.add(
                    "k3s' Helm controller, ServiceLB and manifests directory stop working; what they created stays");
            findings.warnings.add(
                    "k3s' registries.yaml and the images in its containerd stay behind");
        }
    }

    private String domain() {
        Optional<String> found =
                facts.flags
                        .find("cluster-domain")
                        .or(() ->
                                certificateNames.stream()
                                        .filter(name -> name.startsWith(SERVICE_NAME))
                                        .map(name -> name.substring(SERVICE_NAME.length()))
                                        .findFirst());
        if (found.isEmpty()) {
            findings.warnings.add(
                    "the cluster domain is unknown; " + DOMAIN_DEFAULT + " is assumed");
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
                        facts.flags.find("service-cluster-ip-range").orElse(""),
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
        return ranges(server, SERVICE_CIDR)
                .limit(1)
                .map(range -> range.masked().nth(BigInteger.valueOf(number)))
                .anyMatch(nth -> IpAddress.find(address).equals(Optional.of(nth)));
    }

    private void planPodRange() {
        facts.flags
                .find(CLUSTER_CIDR)
                .or(() -> Optional.of(k3s ? "10.42.0.0/16" : facts.kubeadmPodRange))
                .filter(range -> !range.isEmpty())
                .ifPresent(range -> server.putIfAbsent(CLUSTER_CIDR, range));
        for (IpRange node :
                facts.podRanges.stream().flatMap(text -> IpRange.find(text).stream()).toList()) {
            if (ranges(server, CLUSTER_CIDR).noneMatch(range -> range.holds(node))) {
                throw new ConfigException(
                        "a Node has the pod range %s, but cluster-cidr is %s; pass the old range with --set cluster-cidr=RANGE"
                                .formatted(node, server.getOrDefault(CLUSTER_CIDR, "unknown")));
            }
            server.putIfAbsent(
                    "node-cidr-mask-size-" + (node.address().isV4() ? "ipv4" : "ipv6"),
                    Integer.toString(node.length()));
        }
        if (!server.containsKey(CLUSTER_CIDR)) {
            findings.warnings.add(
                    "the pod range is unknown, so `init` uses its default; if the CNI plugin has another, pass --set cluster-cidr=RANGE");
        }
    }

    static Stream<IpRange> ranges(Map<String, String> server, String key) {
        return Stream.of(server.getOrDefault(key, "").split("[\\[,\\]]"))
                .flatMap(text -> IpRange.find(text.strip()).stream());
    }

    private void planTokens(String domain) {
        String usual = "https://" + SERVICE_NAME + domain;
        if (!k3s && facts.flags.find(ISSUER).isEmpty() && !server.containsKey(ISSUER)) {
            findings.warnings.add(
                    "the tokens' issuer is unknown; if it was not %s, pass --set %s=URL"
                            .formatted(usual, ISSUER));
        }
        server.putIfAbsent(ISSUER, facts.flags.find(ISSUER).orElse(usual));
        facts.flags
                .values(ISSUER)
                .filter(issuer -> !issuer.equals(server.get(ISSUER)))
                .forEach(issuer ->
                        findings.warnings.add("tokens of the issuer " + issuer + " stop working"));
        facts.flags
                .find(AUDIENCES)
                .or(() -> Optional.of(usual + ",k3s").filter(_ -> k3s))
                .ifPresent(audiences -> server.putIfAbsent(AUDIENCES, audiences));
        facts.flags
                .find("service-account-jwks-uri")
                .ifPresent(uri -> server.putIfAbsent("service-account-jwks-uri", uri));
    }

    private void planAgent(String domain, List<String> disabled) {
        if (IpAddress.find(facts.dnsServiceIp).isPresent()) {
            agent.putIfAbsent("cluster-dns", facts.dnsServiceIp);
        }
        if (isServiceAddress(agent.getOrDefault("cluster-dns", ""), 10)) {
            agent.remove("cluster-dns");
        }
        if (!domain.equals(DOMAIN_DEFAULT)) {
            agent.put("cluster-domain", domain);
        }
        if (!disabled.isEmpty()) {
            agent.put("disable", String.join(",", disabled));
        }
        if (!facts.balancedServices.isEmpty()) {
            // ServiceLB's pods set these, and k3s allows them on its kubelets.
            agent.merge(
                    "allowed-unsafe-sysctls",
                    "net.ipv4.ip_forward,net.ipv6.conf.all.forwarding",
                    (own, added) -> own + "," + added);
        }
        facts.podCapacities.forEach((node, pods) -> {
            if (!pods.isEmpty() && !pods.equals(agent.getOrDefault("max-pods", "110"))) {
                findings.warnings.add(
                        "the Node %s has room for %s pods; join it with its own --agent-arg=--max-pods"
                                .formatted(node, pods));
            }
        });
    }

    private ApiNames planNames() {
        // Joins and backups leave a server's own name out, so a setting must keep it for the nodes.
        facts.endpoints.stream()
                .filter(facts.nodesByAddress::containsValue)
                .forEach(host ->
                        server.merge(
                                CertificateNames.KEY, host, (own, added) -> own + "," + added));
        return ApiNames.plan(
                facts,
                certificateNames.stream().filter(name -> !isServiceAddress(name, 1)).toList());
    }
}
