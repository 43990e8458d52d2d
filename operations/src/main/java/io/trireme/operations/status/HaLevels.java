package io.trireme.operations.status;

import java.util.List;
import java.util.Optional;

/**
 * The levels of high availability that configuration and present state provide for. Pure. A level
 * claims only what a server can see, or what the operator has declared.
 *
 * @param levels from 0 to 6; none above the first unmet one is met
 */
record HaLevels(List<Level> levels) {
    static final int MACHINE_LOSS = 5;
    static final int HIGHEST = 6;

    private static final int REAL_NODES_MIN = 2;
    private static final int SERVERS_MIN = 3;

    /**
     * @param needs one sentence on what is missing; empty if the level is met
     */
    record Level(int level, String name, Optional<String> needs) {}

    /**
     * The facts that decide the levels. Servers are counted if they are healthy.
     *
     * @param backups whether a server takes scheduled backups, has one, and its last attempt did
     *     not fail
     * @param secondCopy whether the data is also on another machine or disk
     * @param oneAddress whether clients have a virtual IP or a load balancer
     * @param schedulers the servers that run the built-in scheduler
     * @param realNodes the ready nodes that are not hollow and can start pods
     * @param fastFailover whether all servers have {@code node-failover: fast}
     * @param renewable whether all servers can renew their certificates
     */
    record Facts(
            boolean backups,
            boolean secondCopy,
            boolean oneAddress,
            int voters,
            int failuresTolerated,
            int servers,
            int schedulers,
            int realNodes,
            boolean fastFailover,
            boolean renewable) {
        /**
         * @param local whether each server counts as a machine, wherever it runs
         */
        static Facts of(ClusterView view, NodeCounts nodes, boolean local) {
            List<ServerView> healthy = view.servers().stream().filter(view::isHealthy).toList();
            List<ServerReport.Details> known =
                    view.reachable().flatMap(server -> server.details().stream()).toList();
            List<ServerReport.Backups> backups =
                    known.stream()
                            .map(ServerReport.Details::backups)
                            .filter(ServerReport.Backups::haveSucceeded)
                            .toList();
            long machines =
                    view.reachable()
                            .filter(server ->
                                    server.votes() && server.raft().orElseThrow().index() > 0)
                            .map(server -> local ? server.name() : server.host())
                            .distinct()
                            .count();
            return new Facts(
                    !backups.isEmpty(),
                    machines > 1
                            || backups.stream()
                                    .flatMap(one -> one.copies().stream())
                                    .anyMatch(ServerReport.Copies::surviveTheDisk),
                    known.stream().allMatch(one -> one.setup().oneAddress().orElse(true)),
                    view.voters(),
                    view.failuresTolerated(),
                    healthy.size(),
                    (int)
                            healthy.stream()
                                    .flatMap(server -> server.details().stream())
                                    .filter(one -> one.setup().scheduler())
                                    .count(),
                    nodes.realReady(),
                    known.stream().allMatch(one -> one.setup().fastFailover()),
                    known.stream().allMatch(one -> one.certificates().renewable()));
        }
    }

    /** The levels that the cluster provides for, whatever its workloads are. */
    static HaLevels of(Facts facts) {
        return of(facts, Optional.empty());
    }

    /**
     * @param nodeLoss the finding of a {@link NodeLossCheck}
     */
    static HaLevels of(Facts facts, Optional<String> nodeLoss) {
        return ofOwnConditions(
                List.of(
                        new Level(0, "survives a restart", Optional.empty()),
                        level(1, "survives data loss, by a backup", backups(facts)),
                        level(2, "survives the loss of a store member", store(facts)),
                        level(3, "survives the loss of an API server", api(facts)),
                        level(
                                4,
                                "survives the loss of a leader",
                                facts.schedulers() >= 2
                                        ? ""
                                        : "two ready servers that run the controller manager and the built-in scheduler"),
                        level(
                                MACHINE_LOSS,
                                "survives the loss of a machine",
                                nodes(facts, nodeLoss)),
                        level(HIGHEST, "survives maintenance", maintenance(facts))));
    }

    /** A level whose own conditions hold still needs the lowest level that is not met. */
    private static HaLevels ofOwnConditions(List<Level> own) {
        int unmet = new HaLevels(own).reached() + 1;
        return new HaLevels(
                own.stream()
                        .map(one ->
                                one.level() > unmet && one.needs().isEmpty()
                                        ? level(one.level(), one.name(), "level " + unmet)
                                        : one)
                        .toList());
    }

    private static Level level(int level, String name, String missing) {
        return new Level(
                level,
                name,
                missing.isEmpty()
                        ? Optional.empty()
                        : Optional.of("Level %d needs %s.".formatted(level, missing)));
    }

    private static String backups(Facts facts) {
        if (!facts.backups()) {
            return "scheduled backups that have succeeded (backup-interval, backup-dir)";
        }
        return facts.secondCopy()
                ? ""
                : "a copy on another machine or disk: a second server, archive-url, or backup-dir on another disk";
    }

    private static String api(Facts facts) {
        if (facts.servers() < SERVERS_MIN) {
            return "three ready API servers, and has " + facts.servers();
        }
        return facts.oneAddress()
                ? ""
                : "one address for the API: api-virtual-ip, or your own load balancer (trireme config set api-load-balanced=true)";
    }

    private static String store(Facts facts) {
        if (facts.voters() < SERVERS_MIN) {
            return "three voting store members, and has " + facts.voters();
        }
        return facts.failuresTolerated() > 0 ? "" : "one healthy store member more than a quorum";
    }

    private static String nodes(Facts facts, Optional<String> nodeLoss) {
        if (facts.realNodes() < REAL_NODES_MIN) {
            return "two ready nodes that run containers, and has " + facts.realNodes();
        }
        return facts.fastFailover()
                ? nodeLoss.orElse("")
                : "node-failover: fast on every server (trireme config set node-failover=fast)";
    }

    private static String maintenance(Facts facts) {
        return facts.renewable()
                ? ""
                : "the CA keys on every server, so that it renews its certificates";
    }

    /** The highest level that is met together with all below it. */
    int reached() {
        return (int) levels.stream().takeWhile(level -> level.needs().isEmpty()).count() - 1;
    }

    /** What the level after {@link #reached} needs; empty at the highest. */
    Optional<String> next() {
        return levels.stream().flatMap(level -> level.needs().stream()).findFirst();
    }
}
