package io.trireme.config;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The values that {@code trireme config set} has given to keys. They are stored as JSON, and later
 * releases must read them.
 */
public record ClusterSettings(SortedMap<String, Entry> entries) {
    public static final ClusterSettings NONE = new ClusterSettings(new TreeMap<>());

    public static final String ARCHIVE_URL = "archive-url";

    /** The options of {@code archive-url} that name files. */
    public static final List<String> ARCHIVE_FILES = List.of("credentials", "ca");

    /**
     * One key's value.
     *
     * @param change the id of the change that set it
     * @param value as the operator gave it; a path is one of the operator's machine
     * @param files the files that the value names
     */
    public record Entry(String change, String value, Optional<SealedFiles> files) {
        public Entry {
            requireChangeId(change);
            if (value == null) {
                throw new ConfigException("a cluster setting has no value");
            }
        }
    }

    /**
     * @param keyId the encryption key that opens them
     */
    public record SealedFiles(String keyId, String base64) {}

    public ClusterSettings {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
    }

    /** The id becomes the name of a file. */
    public static String requireChangeId(String id) {
        if (id == null || !id.matches("[0-9a-f-]{1,36}")) {
            throw new ConfigException("the id of a change of settings must be a UUID");
        }
        return id;
    }

    public Optional<Entry> find(String key) {
        return Optional.ofNullable(entries.get(key));
    }

    /** The keys that another change has set, or that only one side has. */
    public List<String> keysDifferingFrom(ClusterSettings other) {
        return Stream.concat(entries.keySet().stream(), other.entries.keySet().stream())
                .distinct()
                .sorted()
                .filter(ConfigKeys::isSettable)
                .filter(key ->
                        !find(key).map(Entry::change).equals(other.find(key).map(Entry::change)))
                .toList();
    }

    /**
     * The values for a server that has each change's files below a directory. Other keys are left
     * out: a newer build may have set them, and root reads what the server's user has written.
     */
    SortedMap<String, String> values(Path directory) {
        var values = new TreeMap<String, String>();
        entries.forEach((key, entry) -> {
            Path files = directory.toAbsolutePath().resolve(entry.change());
            if (ConfigKeys.namesFile(key)) {
                values.put(key, files.resolve(key).toString());
            } else if (key.equals(ARCHIVE_URL)) {
                values.put(key, archiveUrl(entry.value(), files));
            } else if (ConfigKeys.isSettable(key)) {
                values.put(key, entry.value());
            }
        });
        return values;
    }

    /** An {@code archive-url} whose options name the files in a directory. */
    public static String archiveUrl(String value, Path files) {
        if (!(ArchiveUrl.ofSetting(value) instanceof ArchiveUrl.S3 bucket)) {
            return value;
        }
        for (String option : ARCHIVE_FILES) {
            bucket = bucket.replaceOption(option, files.resolve(archiveFile(option)).toString());
        }
        return bucket.toString();
    }

    /** The name under which a server keeps the file of an option of {@code archive-url}. */
    public static String archiveFile(String option) {
        return ARCHIVE_URL + "." + option;
    }
}
