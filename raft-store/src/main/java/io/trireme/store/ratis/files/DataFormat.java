package io.trireme.store.ratis.files;

import io.trireme.store.ClusterVersion;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first line of a data directory's file {@code member}. It follows the cluster version, so that
 * a build that is too old rejects the directory before it opens anything in it.
 */
final class DataFormat {
    private static final String PREFIX = "trireme-store ";
    private static final Pattern LINE = Pattern.compile(PREFIX + "([0-9]{1,9})");

    /** Format 4 is cluster version 1. Lower formats were never released. */
    private static final int OFFSET = 3;

    private DataFormat() {}

    static String line(ClusterVersion version) {
        return PREFIX + (version.value() + OFFSET);
    }

    /** Empty if the line names no released format. */
    static Optional<ClusterVersion> parse(String line) {
        Matcher matcher = LINE.matcher(line);
        int version = matcher.matches() ? Integer.parseInt(matcher.group(1)) - OFFSET : 0;
        return version < 1 ? Optional.empty() : Optional.of(new ClusterVersion(version));
    }

    /**
     * @throws DataFolderException if this build is too old for that version
     */
    static void requireSupported(ClusterVersion version, DataFolder folder) {
        if (!ClusterVersion.CURRENT.isAtLeast(version)) {
            throw new DataFolderException(
                    "this server is too old: data directory %s has cluster version %s, and this build supports up to %s; install the build that the other servers run"
                            .formatted(folder, version, ClusterVersion.CURRENT));
        }
    }
}
