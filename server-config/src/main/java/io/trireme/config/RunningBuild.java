package io.trireme.config;

import io.trireme.config.report.Problem;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The ids of the build that a process runs, and of the one that is installed. Both are empty in a
 * checkout. Servers exchange it as JSON.
 */
public record RunningBuild(String running, String installed) {
    public static final String FILE = "build.properties";

    public static RunningBuild read() throws IOException {
        // A package's runtime is beside its jars.
        return new RunningBuild(
                readId(Path.of(System.getProperty("java.home")).resolveSibling("lib")),
                readId(DefaultCluster.home().resolve("lib")));
    }

    private static String readId(Path lib) throws IOException {
        var values = new Properties();
        if (Files.exists(lib.resolve(FILE))) {
            values.load(new StringReader(Files.readString(lib.resolve(FILE))));
        }
        return values.getProperty("id", "").strip();
    }

    /**
     * An id is the time of packaging, a dot and the commit. The packages for two architectures
     * share only the commit.
     */
    public static String commit(String id) {
        return id.substring(id.indexOf('.') + 1);
    }

    /** The warnings for the servers of a cluster that is not being upgraded. */
    public static List<Problem> warnings(SortedMap<String, RunningBuild> servers) {
        var warnings = new ArrayList<Problem>();
        var byBuild = new TreeMap<String, List<String>>();
        servers.forEach((name, build) -> {
            if (!build.running.isEmpty()) {
                byBuild.computeIfAbsent(build.running, _ -> new ArrayList<>()).add(name);
                if (!build.installed.isEmpty() && !build.installed.equals(build.running)) {
                    warnings.add(
                            Problem.warning(
                                    "build-not-running",
                                    "%s runs build %s, but %s is installed there; restart it, unless you repeat an abandoned upgrade"
                                            .formatted(name, build.running, build.installed),
                                    "trireme restart"));
                }
            }
        });
        if (byBuild.keySet().stream().map(RunningBuild::commit).distinct().count() > 1) {
            warnings.add(mixedBuilds(byBuild));
        }
        return warnings;
    }

    /** The warning for a machine that joins through a server with that build. */
    public Optional<String> findJoinWarning(String server) {
        if (running.isEmpty() || server.isEmpty() || commit(running).equals(commit(server))) {
            return Optional.empty();
        }
        return Optional.of(
                "this machine has build %s, and the cluster's server runs %s; after the join, run `trireme upgrade apply` with the newer package on a server"
                        .formatted(running, server));
    }

    /** The warning for these servers, which are grouped by their build. */
    private static Problem mixedBuilds(SortedMap<String, List<String>> byBuild) {
        String description =
                byBuild.entrySet().stream()
                        .map(one -> one.getKey() + " on " + String.join(", ", one.getValue()))
                        .collect(Collectors.joining("; "));
        return Problem.warning(
                "mixed-builds",
                "the servers run different builds (" + description + ")",
                "trireme upgrade apply NEWEST_PACKAGE");
    }
}
