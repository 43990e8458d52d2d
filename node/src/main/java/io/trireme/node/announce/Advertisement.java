package io.trireme.node.announce;

import java.net.InetAddress;
import java.util.List;

/**
 * The one message of the election, broadcast on the segment.
 *
 * @param sender random, and new at each start of an election
 */
record Advertisement(long sender, List<Entry> entries) {
    enum Kind {
        CLAIM,
        HOLD,
        RELEASE
    }

    record Entry(Kind kind, InetAddress address) {}
}
