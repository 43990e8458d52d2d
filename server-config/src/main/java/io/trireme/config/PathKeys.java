package io.trireme.config;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The configuration keys whose values are paths, which their names show. */
public final class PathKeys {
    private static final Pattern NAME = Pattern.compile(".*-(config|dir|file|path)");

    /** The values of {@code audit-log-path} that name no file. */
    private static final Set<String> AUDIT_LOG_WORDS = Set.of("none", "-");

    private PathKeys() {}

    /**
     * Resolves the paths among the settings of a command line against the working directory. The
     * server that reads them later runs in another one.
     */
    public static SortedMap<String, String> withAbsolutePaths(Map<String, String> settings) {
        var resolved = new TreeMap<>(settings);
        resolved.replaceAll((key, value) ->
                isPath(key, value.strip())
                        ? Values.path(value.strip()).toAbsolutePath().toString()
                        : value);
        return resolved;
    }

    private static boolean isPath(String key, String value) {
        return NAME.matcher(key).matches()
                && !value.isEmpty()
                && !(key.equals("audit-log-path") && AUDIT_LOG_WORDS.contains(value));
    }
}
