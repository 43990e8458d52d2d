package io.trireme.store.ratis.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * Ratis' file with the current term and vote. It has no checksum, but the log bounds the term from
 * below.
 */
public final class VoteFile {
    private VoteFile() {}

    /**
     * Reports a term below that of the last log entry. Raising it would not be safe: the member may
     * have voted in any later term. The file must have passed {@link RaftFiles#check}.
     */
    public static Optional<String> findDamage(Path group, long logTerm) throws IOException {
        Path file = group.resolve("current/raft-meta");
        var vote = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            vote.load(in);
        }
        long term = Long.parseLong(vote.getProperty("term"));
        return term < logTerm
                ? Optional.of(
                        "%s is damaged: its term %d is below the log's term %d"
                                .formatted(file, term, logTerm))
                : Optional.empty();
    }
}
