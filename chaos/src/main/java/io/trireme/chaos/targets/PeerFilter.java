package io.trireme.chaos.targets;

/** A packet filter in the network namespace of a local cluster with real nodes. */
record PeerFilter(LocalProcesses processes) {
    /** The process that holds the namespace. */
    static final String NETWORK = "network";

    private static final String TABLE = "inet trireme_chaos";

    /** Drops the packets to a port. The connections that its server opens keep working. */
    void block(int port) {
        nft(
                "table %s { chain input { type filter hook input priority 0; tcp dport %d drop; }; }"
                        .formatted(TABLE, port));
    }

    /**
     * Drops all packets of the connections that one server opens to another, also after it has
     * closed them.
     */
    void cut(LocalMachine from, LocalMachine to) {
        nft(
                """
                table %1$s { chain output { type filter hook output priority 0;
                  meta skgid %2$d tcp dport { %3$d, %4$d } ct mark set %2$d;
                  meta skgid %2$d ip daddr %5$s tcp dport %6$d ct mark set %2$d;
                  ct mark %2$d drop; }; }\
                """
                        .formatted(
                                TABLE,
                                from.group(),
                                to.peer().getPort(),
                                to.address("etcd-bind").getPort(),
                                to.address("api-bind").getHost(),
                                to.address("api-bind").getPort()));
    }

    /** Adds the table first, so that the deletion also succeeds if there was none. */
    void clear() {
        nft("add table " + TABLE + "; delete table " + TABLE);
    }

    private void nft(String script) {
        String namespace = "--net=/proc/" + processes.require(NETWORK).pid() + "/ns/net";
        Command.system("nsenter", namespace, "nft", script);
    }
}
