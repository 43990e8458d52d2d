package io.trireme.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The place of an archive: a directory, or a bucket with all that is needed to reach it. */
public sealed interface ArchiveUrl {
    /** The place of a subdirectory. */
    ArchiveUrl resolve(String name);

    record Directory(Path path) implements ArchiveUrl {
        @Override
        public ArchiveUrl resolve(String name) {
            return new Directory(path.resolve(name));
        }

        @Override
        public String toString() {
            return path.toString();
        }
    }

    /**
     * @param prefix empty, or ends with a slash
     * @param query the options as they were written; none of them is a secret
     */
    record S3(String bucket, String prefix, String query) implements ArchiveUrl {
        private static final List<String> OPTIONS =
                List.of("endpoint", "region", "credentials", "profile", "ca", "instance-metadata");
        private static final Pattern URL =
                Pattern.compile("(?i:s3)://([A-Za-z0-9._-]{3,255})(?:/+([^?]*))?(?:\\?(.*))?");

        private static S3 parse(String text) {
            Matcher url = URL.matcher(text);
            if (!url.matches()) {
                // The text is not repeated: it may hold a password.
                throw new ConfigException(
                        "an S3 URL must be s3://BUCKET[/PREFIX][?OPTION=VALUE&...], without a user or password");
            }
            String prefix = Objects.requireNonNullElse(url.group(2), "").replaceAll("/+$", "");
            var parsed =
                    new S3(
                            url.group(1),
                            prefix.isEmpty() ? "" : prefix + "/",
                            Objects.requireNonNullElse(url.group(3), ""));
            if (!parsed.findOption("endpoint")
                    .orElse("http://host")
                    .matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
                throw new ConfigException(
                        "the endpoint of an S3 URL must be like https://HOST[:PORT]");
            }
            if (!parsed.findOption("instance-metadata").orElse("false").matches("true|false")) {
                throw new ConfigException("instance-metadata of an S3 URL must be true or false");
            }
            return parsed;
        }

        public Optional<String> findOption(String name) {
            var options = new HashMap<String, String>();
            for (String option : query.isEmpty() ? new String[0] : query.split("&", -1)) {
                String[] pair = option.split("=", 2);
                if (pair.length < 2 || pair[1].isEmpty() || !OPTIONS.contains(pair[0])) {
                    throw new ConfigException(
                            "an S3 URL has the option \"%s\", but each must be NAME=VALUE with one of: %s"
                                    .formatted(pair[0], String.join(", ", OPTIONS)));
                }
                options.put(pair[0], decode(pair[1]));
            }
            return Optional.ofNullable(options.get(name));
        }

        /** Gives an option another value, if the URL has it. */
        public S3 replaceOption(String name, String value) {
            String option = name + "=" + URLEncoder.encode(value, UTF_8).replace("+", "%20");
            return new S3(
                    bucket,
                    prefix,
                    Stream.of(query.split("&", -1))
                            .map(old -> old.startsWith(name + "=") ? option : old)
                            .collect(Collectors.joining("&")));
        }

        @Override
        public ArchiveUrl resolve(String name) {
            return new S3(bucket, prefix + name + "/", query);
        }

        @Override
        public String toString() {
            return "s3://" + bucket + "/" + prefix + (query.isEmpty() ? "" : "?" + query);
        }
    }

    /** Whether a command's argument names an archive, and not a backup file. */
    static boolean isArchive(String text) {
        return hasScheme(text) || Files.isDirectory(Path.of(text));
    }

    /**
     * @throws ConfigException if the text is neither an S3 URL nor a path
     */
    static ArchiveUrl parse(String text) {
        String url = text.strip();
        if (url.regionMatches(true, 0, "s3://", 0, 5)) {
            return S3.parse(url);
        }
        if (url.startsWith("file:///")) {
            return new Directory(Path.of(decode(url.substring("file://".length()))).normalize());
        }
        if (hasScheme(url)) {
            throw new ConfigException(
                    "an archive is a directory or s3://BUCKET/PREFIX; name a server with ?endpoint=https://HOST");
        }
        return new Directory(Values.path(url).toAbsolutePath().normalize());
    }

    /** As {@link #parse}, but a server has no working directory to resolve a path against. */
    static ArchiveUrl ofSetting(String text) {
        if (!hasScheme(text) && !text.strip().startsWith("/")) {
            throw new ConfigException("archive-url must be s3://BUCKET/PREFIX or an absolute path");
        }
        return parse(text);
    }

    private static boolean hasScheme(String text) {
        return text.strip().matches("(?s)\\w+://.*");
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    "an archive's URL has a % that is not followed by two hexadecimal digits", e);
        }
    }
}
