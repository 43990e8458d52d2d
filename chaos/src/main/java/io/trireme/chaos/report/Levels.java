package io.trireme.chaos.report;

import java.util.List;

/** The levels of high availability. */
final class Levels {
    /** What a cluster of each level survives, indexed by level. */
    static final List<String> SURVIVES =
            List.of(
                    "A restart",
                    "Lost data, back to a backup",
                    "A lost store member",
                    "A lost API server",
                    "A lost leader",
                    "A lost machine",
                    "Maintenance under load");

    static final int HIGHEST = SURVIVES.size() - 1;

    private Levels() {}
}
