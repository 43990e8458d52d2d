package io.trireme.operations.upgrade;

import io.trireme.api.TriremeRelease;
import io.trireme.config.RunningBuild;
import io.trireme.store.ClusterVersion;

import java.io.IOException;
import java.io.StringReader;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * The description of a build, which a package has in {@code lib/build.properties}.
 *
 * @param id tells two builds of one release apart; empty if it was not packaged
 * @param oldestVersion the lowest cluster version at which it runs
 * @param newestVersion the highest cluster version that it supports
 */
public record Build(
        String release, String id, String architecture, int oldestVersion, int newestVersion) {
    static final String FILE = RunningBuild.FILE;

    private static final Pattern WORD = Pattern.compile("[\\w.+~-]{0,100}");

    /** This process's build. */
    public static Build own(String id) {
        return new Build(
                TriremeRelease.VERSION,
                id,
                ownArchitecture(),
                ClusterVersion.OLDEST.value(),
                ClusterVersion.CURRENT.value());
    }

    /** In Debian's and Kubernetes' spelling. */
    public static String ownArchitecture() {
        return System.getProperty("os.arch").replace("aarch64", "arm64").replace("x86_64", "amd64");
    }

    /** Empty if the text is no description. */
    static Optional<Build> parse(String text) throws IOException {
        var values = new Properties();
        try {
            values.load(new StringReader(text));
            return Optional.of(
                    new Build(
                            word(values, "release"),
                            word(values, "id"),
                            word(values, "architecture"),
                            Integer.parseInt(word(values, "oldest-cluster-version")),
                            Integer.parseInt(word(values, "newest-cluster-version"))));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static String word(Properties values, String key) {
        String value = values.getProperty(key, "?").strip();
        if (!WORD.matcher(value).matches()) {
            throw new IllegalArgumentException(key);
        }
        return value;
    }

    /** The content of the file. */
    public String properties() {
        return """
        release=%s
        id=%s
        architecture=%s
        oldest-cluster-version=%d
        newest-cluster-version=%d
        """
                .formatted(release, id, architecture, oldestVersion, newestVersion);
    }

    boolean hasId(String other) {
        return !id.isEmpty() && id.equals(other);
    }

    boolean hasSameSource(Build other) {
        return release.equals(other.release)
                && RunningBuild.commit(id).equals(RunningBuild.commit(other.id));
    }

    String describe() {
        return id.isEmpty() ? release : release + " (" + id + ")";
    }
}
