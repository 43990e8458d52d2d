package io.trireme.chaos.targets;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A packet filter in the network namespace of a local cluster with real nodes. */
record PeerFilter(LocalProcesses processes) {
    /** The process that holds the namespace. */
    private static final String NETWORK = "network";

    private static final String TABLE = "inet trireme_chaos";
    private static final String SYSTEM_PATH =
            "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Drops the packets to a port. The connections that its server opens keep working. */
    void block(int port) {
        nft(
                "table %s { chain input { type filter hook input priority 0; tcp dport %d drop; }; }"
                        .formatted(TABLE, port));
    }

    /** Adds the table first, so that the deletion also succeeds if there was none. */
    void clear() {
        nft("add table " + TABLE + "; delete table " + TABLE);
    }

    private void nft(String script) {
        String namespace = "--net=/proc/" + processes.require(NETWORK).pid() + "/ns/net";
        new Command(
                        "nft",
                        List.of("nsenter", namespace, "nft", script),
                        Map.of("PATH", SYSTEM_PATH),
                        processes.cluster(),
                        TIMEOUT)
                .run()
                .requireSuccess();
    }
}
