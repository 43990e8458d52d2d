package io.trireme.chaos.report;

import java.util.List;

/** The levels of high availability. */
final class Levels {
    /** What a cluster of each level survives, indexed by level. */
    static final List<String> SURVIVES =
            List.of(
                    "a restart",
                    "data loss, by a backup",
                    "a lost store member",
                    "a lost API server",
                    "a lost leader",
                    "a lost machine",
                    "maintenance");

    static final int HIGHEST = SURVIVES.size() - 1;

    private Levels() {}
}
