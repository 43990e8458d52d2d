package io.trireme.machine.install;

import io.trireme.api.names.IpRange;
import io.trireme.config.ServerConfig;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A host's firewall rules that stand in the way of pods. The agent cannot override them: in
 * nftables, any table can drop a packet.
 *
 * @param server empty on a worker. It does not know the pod range yet, so any range is accepted
 */
record HostFirewall(Optional<Server> server) {
    /** The facts that only a server's configuration has. */
    record Server(IpRange pods, int apiPort) {}

    private static final Server DEFAULTS =
            new Server(IpRange.find("10.244.0.0/16").orElseThrow(), 6443);
    private static final String BRIDGE = "trireme0";
    private static final Pattern UFW_INPUT =
            Pattern.compile(
                    "(?m)allow \\(incoming\\)|on trireme0 +ALLOW IN|^(Anywhere|53)\\b.*ALLOW IN +\\S+/\\d+");
    private static final Pattern UFW_FROM_PODS =
            Pattern.compile("allow \\(routed\\)|ALLOW FWD .*(on trireme0|/\\d+)");
    private static final Pattern UFW_TO_PODS =
            Pattern.compile("allow \\(routed\\)|/\\d+ +ALLOW FWD");
    private static final Pattern UFW_RULE = Pattern.compile("(?m)^(.*?) +ALLOW IN +(\\S+)");
    private static final Pattern UFW_PORTS =
            Pattern.compile("(?:^|[ ,])(\\d+)(?::(\\d+))?(?=$|[ ,]|/tcp)");
    private static final Pattern RANGE = Pattern.compile("[0-9a-f.:]+/\\d+");
    private static final Pattern DROPS = Pattern.compile("hook (input|forward) .*policy drop");

    static HostFirewall of(Optional<ServerConfig> server) {
        return new HostFirewall(
                server.flatMap(config ->
                        config.network()
                                .clusterCidrs()
                                .map(cidrs ->
                                        new Server(
                                                cidrs.blocks().getFirst().range(),
                                                config.apiBind().port()))));
    }

    static boolean isUfwActive(String status) {
        return status.startsWith("Status: active");
    }

    /**
     * @param status the output of {@code ufw status verbose}
     */
    Optional<String> findUfwProblem(String status) {
        boolean forwards =
                Stream.of(UFW_INPUT, UFW_FROM_PODS, UFW_TO_PODS)
                        .allMatch(rule -> rule.matcher(status).find());
        return forwards && server.stream().allMatch(own -> admitsPodsToApi(status, own))
                ? Optional.empty()
                : Optional.of(problem("ufw", ufwCommands()));
    }

    /** Pods of other nodes keep their address, so a rule for the nodes' subnet is not enough. */
    private boolean admitsPodsToApi(String status, Server own) {
        return status.contains("allow (incoming)")
                || UFW_RULE.matcher(status)
                        .results()
                        .filter(rule -> !rule.group(1).contains(BRIDGE))
                        .filter(rule ->
                                rule.group(2).startsWith("Anywhere") || namesPods(rule.group(2)))
                        .anyMatch(rule ->
                                rule.group(1).startsWith("Anywhere")
                                        || namesPort(rule.group(1), own.apiPort()));
    }

    private static boolean namesPort(String target, int port) {
        return UFW_PORTS
                .matcher(target)
                .results()
                .anyMatch(ports ->
                        Integer.parseInt(ports.group(1)) <= port
                                && port
                                        <= Integer.parseInt(
                                                ports.group(ports.group(2) == null ? 1 : 2)));
    }

    List<String> ufwCommands() {
        Server own = server.orElse(DEFAULTS);
        return List.of(
                "ufw allow in on " + BRIDGE,
                "ufw allow from %s to any port %d,10250 proto tcp"
                        .formatted(own.pods(), own.apiPort()),
                "ufw route allow in on " + BRIDGE,
                "ufw route allow to " + own.pods());
    }

    /**
     * firewalld chooses a zone by a packet's source. Nodes call pods from their own addresses, so a
     * policy must accept the pods as a destination too.
     *
     * @param zones the output of {@code firewall-cmd --list-all-zones}
     * @param policies the output of {@code firewall-cmd --list-all-policies}
     */
    Optional<String> findFirewalldProblem(String zones, String policies) {
        List<String> open =
                active(zones)
                        .filter(zone -> zone.contains("target: ACCEPT"))
                        .flatMap(String::lines)
                        .map(String::strip)
                        .toList();
        boolean fromPods =
                open.stream()
                                .anyMatch(line ->
                                        line.startsWith("interfaces:") && line.contains(BRIDGE))
                        && open.stream()
                                .anyMatch(line -> line.startsWith("sources:") && namesPods(line));
        boolean toPods =
                active(policies)
                        .flatMap(String::lines)
                        .anyMatch(line ->
                                line.matches(".*destination address=\\S+ accept")
                                        && namesPods(line.replaceFirst(".*destination", "")));
        return fromPods && toPods
                ? Optional.empty()
                : Optional.of(problem("firewalld", firewalldCommands()));
    }

    private static Stream<String> active(String listing) {
        return Stream.of(listing.split("(?m)^(?=\\S)"))
                .filter(block -> block.matches("(?s)\\S+ \\([^)]*active.*"));
    }

    List<String> firewalldCommands() {
        IpRange pods = server.orElse(DEFAULTS).pods();
        String permanent = "firewall-cmd --permanent ";
        String policy = permanent + "--policy=trireme-pods ";
        return List.of(
                permanent + "--zone=trusted --add-interface=" + BRIDGE,
                permanent + "--zone=trusted --add-source=" + pods,
                permanent + "--new-policy=trireme-pods",
                policy + "--add-ingress-zone=ANY",
                policy + "--add-egress-zone=trusted",
                policy
                        + "--add-rich-rule='rule family=%s destination address=%s accept'"
                                .formatted(pods.address().isV4() ? "ipv4" : "ipv6", pods),
                "firewall-cmd --reload");
    }

    private boolean namesPods(String text) {
        return RANGE.matcher(text)
                .results()
                .flatMap(found -> IpRange.find(found.group()).stream())
                .anyMatch(range -> server.stream().allMatch(own -> range.holds(own.pods())));
    }

    private String problem(String firewall, List<String> commands) {
        return "%s blocks traffic from or to pods; run%s:\n      %s"
                .formatted(
                        firewall,
                        server.isPresent() ? "" : ", with your cluster-cidr if it differs",
                        String.join("\n      ", commands));
    }

    /**
     * The tables of {@code nft list ruleset} that drop by default and do not name the pods' bridge.
     * They may accept pods by address.
     */
    static List<String> suspects(String ruleset) {
        return Stream.of(ruleset.split("(?m)^(?=table )"))
                .filter(table -> DROPS.matcher(table).find() && !table.contains(BRIDGE))
                .map(table ->
                        "the firewall (%s) may drop pods' traffic; it must accept all from %s, admit the cluster-cidr to the API's port, and forward to the cluster-cidr (docs/getting-started/install.md has the commands)"
                                .formatted(table.substring(0, table.indexOf(" {")), BRIDGE))
                .toList();
    }
}
