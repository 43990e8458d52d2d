package io.trireme.node.kubelet.env;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.FileKeySelector;
import io.fabric8.kubernetes.api.model.Pod;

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
                    "[ \\t]*+(?:(?<key>[^#=\\n][^=\\n]*+)(?<![ \\t])=(?:'(?<value>[^']*+)'[ \\t]*+(?:#[^\\n]*+)?|[ \\t][^\\n]*+)|#[^\\n]*+)?(?:\\n|\\z)");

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
            // Any bytes are valid. The runtime would replace those that are not UTF-8 anyway.
            String text = new String(bytes, UTF_8).replaceAll("\\A\uFEFF|\r(?=\n|\\z)", "");
            value = findValue(text, selector.getKey(), bytes.length > BYTES_MAX);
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

    /**
     * @param truncated whether the text is only the beginning of the file
     */
    @SuppressWarnings("JdkObsolete") // hitEnd is meant for partial input, as here.
    private static Optional<String> findValue(String text, String key, boolean truncated)
            throws IOException {
        Matcher entry = ENTRY.matcher(text);
        for (int position = 0; position < text.length(); position = entry.end()) {
            boolean valid = entry.region(position, text.length()).lookingAt();
            if (truncated && entry.hitEnd()) {
                break;
            }
            if (!valid) {
                throw new IOException(
                        "line "
                                + (text.substring(0, position).lines().count() + 1)
                                + " is not KEY='VALUE'");
            }
            if (key.equals(entry.group("key"))) {
                return Optional.ofNullable(entry.group("value")).filter(value -> !value.isEmpty());
            }
        }
        if (truncated) {
            throw new IOException("the key is not within its first 1 MiB");
        }
        return Optional.empty();
    }
}
