package io.trireme.config;

import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The scope of every configuration key. */
public final class ConfigKeys {
    /** Where a key must have one value, and whether that can change. */
    public enum Scope {
        /** It describes one machine, or one incarnation of the cluster. */
        SERVER,
        /** The same on all servers; {@code trireme config set} changes it. */
        CLUSTER,
        /** Like {@link #CLUSTER}, and its value names a file. */
        CLUSTER_FILE,
        /** The same on all servers, and not for {@code trireme config set}. */
        FIXED
    }

    /**
     * @param reason why {@code trireme config set} rejects the key; empty if it does not
     */
    private record Key(Scope scope, String reason) {}

    private static final SortedMap<String, Key> KEYS = classify();

    /**
     * The cluster settings that a server reports even with their default, to show that it knows
     * them. Release 0.4.0 expects that of the ones that it has. Add every new setting, since that
     * release would ignore it.
     */
    public static final Set<String> ADDED_SETTINGS =
            Set.of(
                    AdmissionSettings.FILE,
                    AdmissionSettings.PLUGINS,
                    CertificateNames.KEY,
                    VirtualIpSettings.LOAD_BALANCED,
                    "archive-upload-interval",
                    "node-fence",
                    "pod-network");

    private ConfigKeys() {}

    private static SortedMap<String, Key> classify() {
        var keys = new TreeMap<String, Key>();
        add(
                keys,
                new Key(
                        Scope.SERVER,
                        "it belongs to one server; edit that server's server.yaml and restart it"),
                "join data-dir pki-dir backup-dir audit-log-path api-bind etcd-bind etcd-members encryption-allow-missing-keys");
        add(
                keys,
                new Key(
                        Scope.SERVER,
                        "it is a server's identity; remove the server, and join it under the new name"),
                "name");
        add(
                keys,
                new Key(
                        Scope.SERVER,
                        "it identifies the cluster's data; only a restore gives a cluster a new id"),
                "cluster-id");
        add(
                keys,
                new Key(
                        Scope.SERVER,
                        "it holds the servers' addresses; use `trireme set-address` or `trireme store member`"),
                "members api-advertise");
        add(
                keys,
                new Key(
                        Scope.FIXED,
                        "Services, the cluster DNS and the servers' certificates have addresses from it; create a ServiceCIDR object to add a range"),
                "service-cidr");
        add(
                keys,
                new Key(
                        Scope.FIXED,
                        "nodes keep the pod ranges that they were given, and their agents know the whole range"),
                "cluster-cidr node-cidr-mask-size-ipv4 node-cidr-mask-size-ipv6");
        add(
                keys,
                new Key(
                        Scope.FIXED,
                        "a server accepts one issuer, so the token of every running pod would stop working"),
                "service-account-issuer");
        add(
                keys,
                new Key(
                        Scope.FIXED,
                        "the servers' units need privileges for it, and kubeconfigs and agents name it; see docs/tasks/load-balancers.md"),
                "api-virtual-ip");
        add(
                keys,
                new Key(Scope.CLUSTER_FILE, ""),
                """
                token-file authorization-config authentication-config authentication-token-webhook-config-file
                audit-policy-file audit-webhook-config-file scheduler-config encryption-provider-config
                admission-control-config-file
                """);
        add(
                keys,
                new Key(Scope.CLUSTER, ""),
                """
                self-repair self-repair-interval api-connections-max api-load-balanced tls-san
                quota-backend-bytes auto-compaction-mode auto-compaction-retention upgrade-finish-after
                backup-interval backup-retention
                archive-retention archive-max-bytes archive-url archive-url-retention archive-rehearsal-interval
                archive-upload-interval
                max-request-bytes max-txn-ops watch-progress-notify-interval
                authentication-token-webhook-version authentication-token-webhook-cache-ttl
                api-audiences service-account-jwks-uri service-account-extend-token-expiration
                allow-privileged feature-gates allowed-destinations kubelet-preferred-address-types
                audit-log-maxsize audit-log-maxbackup audit-log-maxage audit-log-compress
                audit-webhook-batch-max-size audit-webhook-batch-max-wait audit-webhook-initial-backoff
                load-balancer-pool lease-duration lease-renew-deadline lease-retry-period controllers
                node-failover node-fence default-unreachable-toleration-seconds default-not-ready-toleration-seconds
                node-monitor-grace-period node-startup-grace-period node-eviction-rate terminated-pod-gc-threshold
                horizontal-pod-autoscaler-sync-period horizontal-pod-autoscaler-downscale-stabilization
                horizontal-pod-autoscaler-tolerance horizontal-pod-autoscaler-cpu-initialization-period
                horizontal-pod-autoscaler-initial-readiness-delay
                disable-metrics-server disable-scheduler enable-admission-plugins pod-network
                """);
        return Collections.unmodifiableSortedMap(keys);
    }

    private static void add(SortedMap<String, Key> keys, Key key, String names) {
        for (String name : names.strip().split("\\s+", -1)) {
            if (keys.put(name, key) != null) {
                throw new IllegalStateException(name + " has two scopes");
            }
        }
    }

    public static SortedSet<String> all() {
        return new TreeSet<>(KEYS.keySet());
    }

    private static boolean has(String key, Scope scope) {
        return Optional.ofNullable(KEYS.get(key)).filter(one -> one.scope() == scope).isPresent();
    }

    /** Whether a cluster setting may give the key its value. */
    public static boolean isSettable(String key) {
        return has(key, Scope.CLUSTER) || namesFile(key);
    }

    public static boolean namesFile(String key) {
        return has(key, Scope.CLUSTER_FILE);
    }

    /** Whether all servers should have one value. */
    public static boolean isClusterWide(String key) {
        return isSettable(key) || has(key, Scope.FIXED);
    }

    /**
     * @throws ConfigException if this build has no such key
     */
    public static void requireKnown(String key) {
        if (!KEYS.containsKey(key)) {
            throw new ConfigException(
                    "unknown key \"%s\"; %s`trireme config get --all` lists the keys"
                            .formatted(key, hintFor(key)));
        }
    }

    /**
     * @throws ConfigException with the reason, unless the key {@link #isSettable}
     */
    public static void requireSettable(String key) {
        requireKnown(key);
        if (!isSettable(key)) {
            throw new ConfigException(
                    "%s cannot be a cluster setting: %s".formatted(key, KEYS.get(key).reason()));
        }
    }

    /**
     * For a misspelled key, or a flag of kube-apiserver that has another form here: a clause with
     * its separator.
     */
    static String hintFor(String unknownKey) {
        if (unknownKey.startsWith("oidc-")) {
            return "OIDC issuers belong in the file that authentication-config names (docs/concepts/security.md); ";
        }
        return KEYS.keySet().stream()
                .filter(key -> differingSpan(key, unknownKey) <= 2)
                .min(Comparator.comparingInt(key -> differingSpan(key, unknownKey)))
                .map(key -> "%s resembles the key %s; ".formatted(unknownKey, key))
                .orElse("");
    }

    /** How many characters of the longer text lie between the common prefix and suffix. */
    private static int differingSpan(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int prefix = 0;
        while (prefix < shorter && one.charAt(prefix) == other.charAt(prefix)) {
            prefix++;
        }
        int suffix = 0;
        while (prefix + suffix < shorter
                && one.charAt(one.length() - 1 - suffix)
                        == other.charAt(other.length() - 1 - suffix)) {
            suffix++;
        }
        return Math.max(one.length(), other.length()) - prefix - suffix;
    }
}
