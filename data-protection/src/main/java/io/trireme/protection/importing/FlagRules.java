package io.trireme.protection.importing;

import io.trireme.config.ConfigKeys;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The meaning of the old programs' flags for an import. Each table has patterns for {@code NAME} or
 * {@code NAME=VALUE}.
 */
final class FlagRules {
    /** These are read by the plans for ranges, tokens, names and the pod network. */
    private static final String PLANNED =
            """
            service-cluster-ip-range service-cidr cluster-cidr node-cidr-mask-size.* cluster-domain
            service-account-issuer api-audiences service-account-jwks-uri tls-san
            flannel-backend disable-kube-proxy disable-network-policy
            encryption-provider-config secrets-encryption
            """;

    /** kubeadm's defaults, and the flags that only connect the old programs to each other. */
    private static final String CONTROL_PLANE =
            """
            advertise-address allow-privileged=true authorization-mode=Node,RBAC
            enable-admission-plugins=NodeRestriction enable-bootstrap-token-auth=true
            etcd-(servers|cafile|certfile|keyfile) kubelet-client-(certificate|key)
            kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname proxy-client-(cert|key)-file
            requestheader-allowed-names=front-proxy-client requestheader-client-ca-file=.*/front-proxy-ca.crt
            requestheader-[a-z-]+=X-Remote-(User|Group|Extra-|Uid) secure-port=6443
            service-account-(signing-|private-)?key-file=[^,]*/sa.(pub|key)
            tls-(cert|private-key)-file=.*/apiserver.(crt|key)
            (client-ca|root-ca|cluster-signing-(cert|key))-file=.*/ca.(crt|key)
            (authentication-|authorization-)?kubeconfig bind-address=127.0.0.1 leader-elect=true
            allocate-node-cidrs=true cluster-name controllers=[*],bootstrapsigner,tokencleaner
            use-service-account-credentials=true
            """;

    private static final String ETCD =
            """
            name data-dir initial-.* (listen|advertise)-[a-z]+-urls snapshot-count=10000
            (peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth)
            experimental-initial-corrupt-check feature-gates=InitialCorruptCheck=true
            (experimental-)?watch-progress-notify-interval=5s
            """;

    private static final String KUBELET =
            """
            apiVersion kind authentication.anonymous.enabled=false authentication.webhook.enabled=true
            authentication.x509.clientCAFile=.*/ca.crt authorization.mode=Webhook cgroupDriver
            healthzBindAddress=127.0.0.1 healthzPort=10248 rotateCertificates=true serverTLSBootstrap
            staticPodPath=/etc/kubernetes/manifests resolv-conf=/run/systemd/resolve/resolv.conf
            """;

    /** These joined the machines, or left their effect in the objects. */
    private static final String K3S =
            """
            cluster-init server s url (agent-)?token(-file)? t data-dir d config(-file)? c
            node-name node-label node-taint cluster-dns disable
            """;

    private static final Map<String, Pattern> COVERED =
            Map.of(
                    "etcd",
                    table(ETCD),
                    OldFlags.KUBELET,
                    table(PLANNED + KUBELET),
                    OldFlags.K3S,
                    table(PLANNED + K3S));
    private static final Pattern COVERED_OTHERWISE = table(PLANNED + CONTROL_PLANE);

    /** These restrict or record access, encrypt traffic, or keep copies of the data. */
    private static final Pattern PROTECTIVE =
            table(
                    """
                    anonymous-auth=false allow-privileged=false authentication.* authorization.* oidc-.*
                    token-auth-file client-ca-file enable-bootstrap-token-auth=false
                    enable-admission-plugins admission-control.* audit-(policy|webhook-config)-file
                    tls-?(min-?version|cipher-?suites) egress-selector-config-file runtime-config=.*false.*
                    service-account-(max|extend)-token-expiration cluster-signing-duration
                    seccomp-?default=true pod-max-pids podPidsLimit enable-?debugging-?handlers=false
                    imagePullCredentialsVerificationPolicy=AlwaysVerify nodeport-addresses
                    selinux=true rootless=true default-runtime vpn-auth(-file)? flannel-conf
                    disable-default-registry-endpoint=true etcd-s3=true
                    """);

    private FlagRules() {}

    private static Pattern table(String patterns) {
        return Pattern.compile("(?is)(" + patterns.strip().replaceAll("\\s+", "|") + ")(=.*)?");
    }

    /** Whether the new cluster has the flag's effect without a setting of the same name. */
    static boolean isCovered(OldFlags.Flag flag) {
        return texts(flag)
                .allMatch(
                        COVERED.getOrDefault(flag.program(), COVERED_OTHERWISE).asMatchPredicate());
    }

    /** Whether it takes consent to drop the flag. */
    static boolean isProtective(OldFlags.Flag flag) {
        return texts(flag).anyMatch(PROTECTIVE.asMatchPredicate())
                || (flag.name().equals("bind-address")
                        && List.of(OldFlags.API_SERVER, OldFlags.K3S).contains(flag.program())
                        && flag.allValues().anyMatch(address -> !address.matches("0.0.0.0|::")))
                || (flag.program().equals(OldFlags.KUBELET)
                        && flag.name().matches("config(-dir)?"));
    }

    /** The key of server.yaml that does the flag's work. */
    static Optional<String> findServerKey(OldFlags.Flag flag) {
        String key =
                switch (flag.name()) {
                    case "token-auth-file" -> "token-file";
                    case "anonymous-auth" -> "authentication-config";
                    case "authorization-mode" -> "authorization-config";
                    case "config" -> "scheduler-config";
                    case String name when name.startsWith("oidc-") -> "authentication-config";
                    case String name when name.startsWith("authorization-webhook-") ->
                            "authorization-config";
                    default -> flag.name();
                };
        return Optional.of(key)
                .filter(_ -> OldControlPlane.COMPONENTS.contains(flag.program()))
                .filter(ConfigKeys::isSettable);
    }

    private static Stream<String> texts(OldFlags.Flag flag) {
        return flag.joinedValues().map(value -> flag.name() + "=" + value);
    }
}
