package io.trireme.deploy.install;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A host's firewall rules that stand in the way of pods. The agent cannot override them: in
 * nftables, any table can drop a packet.
 */
final class HostFirewall {
    private static final String BRIDGE = "trireme0";
    private static final Pattern UFW_INPUT =
            Pattern.compile(
                    "(?m)allow \\(incoming\\)|on trireme0 +ALLOW IN|^(Anywhere|53)\\b.*ALLOW IN +\\S+/\\d+");
    private static final Pattern UFW_FROM_PODS =
            Pattern.compile("allow \\(routed\\)|ALLOW FWD .*(on trireme0|/\\d+)");
    private static final Pattern UFW_TO_PODS =
            Pattern.compile("allow \\(routed\\)|/\\d+ +ALLOW FWD");
    private static final Pattern DROPS =
            Pattern.compile("hook (input|forward) .*policy drop|^table inet firewalld ");

    private HostFirewall() {}

    static boolean isUfwActive(String status) {
        return status.startsWith("Status: active");
    }

    /**
     * A rule for any range counts as one for pods, because a worker does not know their range yet.
     *
     * @param status the output of {@code ufw status verbose}
     */
    static Optional<String> findUfwProblem(String status) {
        return Stream.of(UFW_INPUT, UFW_FROM_PODS, UFW_TO_PODS)
                        .allMatch(rule -> rule.matcher(status).find())
                ? Optional.empty()
                : Optional.of(
                        "ufw drops pods' traffic and DNS queries; run, with your cluster-cidr if it differs: ufw allow in on trireme0 && ufw route allow in on trireme0 && ufw route allow to 10.244.0.0/16");
    }

    /**
     * The tables of {@code nft list ruleset} that drop by default and do not name the pods' bridge.
     * They may accept pods by address.
     */
    static List<String> suspects(String ruleset) {
        return Stream.of(ruleset.split("(?m)^(?=table )"))
                .filter(table -> DROPS.matcher(table).find() && !table.contains(BRIDGE))
                .map(
                        table ->
                                "the firewall (%s) may drop pods' traffic; it must accept all from %s, and forward to the cluster-cidr (docs/getting-started/install.md has the commands)"
                                        .formatted(table.substring(0, table.indexOf(" {")), BRIDGE))
                .toList();
    }
}
