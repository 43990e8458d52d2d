package io.trireme.node.kubelet.env;

import io.fabric8.kubernetes.api.model.FileKeySelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.text.TextFiles;

import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file of a {@code fileKeyRef} (KEP-3721): lines of {@code KEY='VALUE'}, and comments. */
public final class EnvFile {
    private static final int BYTES_MAX = 1 << 20;

    /** A value may span lines. As in a shell, a space after the equals sign ends it. */
    private static final Pattern ENTRY =
            Pattern.compile(
                    "[ \\t]*+(?:(?<key>[^#=\\s][^=\\s]*+)=(?:'(?<value>[^']*+)'[ \\t]*+(?:#[^\\n]*+)?|[ \\t][^\\n]*+)|#[^\\n]*+)?(?:\\n|\\z)");

    /** The reader of files in a pod's emptyDir volumes. */
    @FunctionalInterface
    public interface Source {
        /** Returns at most the first {@code bytesMax} bytes. */
        byte[] read(Pod pod, String volume, String path, int bytesMax) throws IOException;
    }

    private EnvFile() {}

    /** Empty for an optional key that is missing or has no value. */
    static Optional<String> findValue(Pod pod, FileKeySelector selector, Source source) {
        Optional<String> value;
        try {
            byte[] bytes =
                    source.read(pod, selector.getVolumeName(), selector.getPath(), BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("it is larger than 1 MiB");
            }
            value =
                    findValue(
                            TextFiles.decode(bytes, "it").replace("\r\n", "\n"), selector.getKey());
        } catch (IOException e) {
            throw new ContainerConfigException(
                    "couldn't parse env file \"%s\": %s"
                            .formatted(selector.getPath(), e.getMessage()),
                    e);
        }
        if (value.isEmpty() && !Boolean.TRUE.equals(selector.getOptional())) {
            throw new ContainerConfigException(
                    "environment variable key \"%s\" not found in file \"%s\""
                            .formatted(selector.getKey(), selector.getPath()));
        }
        return value;
    }

    private static Optional<String> findValue(String text, String key) throws IOException {
        Matcher entry = ENTRY.matcher(text);
        for (int position = 0; position < text.length(); position = entry.end()) {
            if (!entry.region(position, text.length()).lookingAt()) {
                throw new IOException(
                        "line "
                                + (text.substring(0, position).lines().count() + 1)
                                + " is not KEY='VALUE'");
            }
            if (key.equals(entry.group("key"))) {
                return Optional.ofNullable(entry.group("value")).filter(value -> !value.isEmpty());
            }
        }
        return Optional.empty();
    }
}
