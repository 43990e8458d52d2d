package io.trireme.config.stored;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.Sha256;
import io.trireme.common.text.TextFiles;
import io.trireme.config.AdmissionSettings;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.Values;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The files that a value names, with those that they name in turn, in a form that needs nothing
 * else of the machine they were read on.
 *
 * @param texts by the name that a server gives the file: the key, or the key and a suffix
 */
public record SettingFiles(SortedMap<String, String> texts) {
    /** For all cluster settings together, which are one value of the store. */
    public static final int BYTES_MAX = 1 << 20;

    /** Stands for the directory of the files, which differs between servers. */
    private static final String HERE = "trireme-settings:";

    /**
     * @throws ConfigException naming the key and the file that cannot be read
     */
    public static SettingFiles read(String key, String value) {
        var texts = new TreeMap<String, String>();
        if (ConfigKeys.namesFile(key)) {
            Path file = Values.path(value.strip());
            texts.put(
                    key,
                    switch (key) {
                        case "authentication-token-webhook-config-file",
                                "audit-webhook-config-file" ->
                                kubeconfig(key, file);
                        case "authorization-config" -> authorization(key, file, texts);
                        case AdmissionSettings.FILE -> admission(key, file);
                        case "scheduler-config" -> scheduler(key, file);
                        default -> text(key, file);
                    });
        } else if (key.equals(ClusterSettings.ARCHIVE_URL)
                && ArchiveUrl.ofSetting(value) instanceof ArchiveUrl.S3 bucket) {
            for (String option : ClusterSettings.ARCHIVE_FILES) {
                bucket.findOption(option)
                        .ifPresent(file ->
                                texts.put(
                                        ClusterSettings.archiveFile(option),
                                        text(key, Values.path(file))));
            }
        }
        return new SettingFiles(texts);
    }

    /** Covers a value's files, and not their paths or line ends. */
    public static String digest(String key, String value) {
        var texts = new TreeMap<>(read(key, value).texts);
        texts.replaceAll((_, text) -> text.replace("\r\n", "\n").stripTrailing());
        String rest = ConfigKeys.namesFile(key) ? "" : value;
        if (key.equals(ClusterSettings.ARCHIVE_URL)
                && ArchiveUrl.ofSetting(value) instanceof ArchiveUrl.S3 bucket) {
            for (String option : ClusterSettings.ARCHIVE_FILES) {
                bucket = bucket.replaceOption(option, "file");
            }
            rest = bucket.toString();
        }
        return Sha256.hex(JsonMapper.shared().writeValueAsBytes(List.of(rest, texts)));
    }

    /** A file's text for a server that keeps these files in a directory. */
    public String textIn(String name, Path directory) {
        String text = texts.get(name);
        for (String other : texts.keySet()) {
            text = text.replace(json(HERE + other), json(directory.resolve(other).toString()));
        }
        return text;
    }

    /** The names come from a request or the store, and become paths. */
    public void requireNamesOf(String key) {
        for (String name : texts.keySet()) {
            if (!name.matches("[a-z-]+(\\.[a-z0-9]+)?") || !(name + ".").startsWith(key + ".")) {
                throw new ConfigException(key + " cannot have a file of that name");
            }
        }
    }

    /**
     * Keeps only the current context, since an operator's kubeconfig may hold other credentials.
     */
    private static String kubeconfig(String key, Path file) {
        JsonNode root = tree(key, file, text(key, file));
        String current = root.path("current-context").asString("").strip();
        JsonNode context = keepOnly(root, "context", current);
        JsonNode cluster = keepOnly(root, "cluster", context.path("cluster").asString("").strip());
        JsonNode user = keepOnly(root, "user", context.path("user").asString("").strip());
        Path directory = file.toAbsolutePath().getParent();
        inline(key, cluster, "certificate-authority", "certificate-authority-data", directory);
        inline(key, user, "client-certificate", "client-certificate-data", directory);
        inline(key, user, "client-key", "client-key-data", directory);
        if (user instanceof ObjectNode fields && !user.path("tokenFile").asString("").isBlank()) {
            Path token = directory.resolve(fields.remove("tokenFile").asString("").strip());
            fields.put("token", text(key, token).strip());
        }
        return json(root);
    }

    private static JsonNode keepOnly(JsonNode root, String kind, String name) {
        Optional<JsonNode> entry =
                root.path(kind + "s")
                        .valueStream()
                        .filter(one -> one.path("name").asString("").strip().equals(name))
                        .findFirst();
        if (root instanceof ObjectNode fields) {
            entry.ifPresent(fields.putArray(kind + "s")::add);
        }
        return entry.map(one -> one.path(kind)).orElse(JsonMapper.shared().missingNode());
    }

    private static String authorization(String key, Path file, SortedMap<String, String> texts) {
        String text = text(key, file);
        JsonNode root = tree(key, file, text);
        for (JsonNode authorizer : root.path("authorizers")) {
            if (authorizer.at("/webhook/connectionInfo") instanceof ObjectNode connection
                    && !connection.path("kubeConfigFile").asString("").isBlank()) {
                String name = key + "." + (texts.size() + 1);
                texts.put(
                        name,
                        kubeconfig(
                                key,
                                file.resolveSibling(
                                        connection.path("kubeConfigFile").asString(""))));
                connection.put("kubeConfigFile", HERE + name);
            }
        }
        return texts.isEmpty() ? text : json(root);
    }

    /** Inlines the files of the plugins. An embedded configuration takes precedence over a path. */
    private static String admission(String key, Path file) {
        String text = text(key, file);
        JsonNode root = tree(key, file, text);
        JsonNode before = root.deepCopy();
        for (JsonNode plugin : root.path("plugins")) {
            String path = plugin.path("path").stringValueOpt().orElse("");
            if (plugin instanceof ObjectNode fields
                    && !path.isEmpty()
                    && !plugin.hasNonNull("configuration")) {
                Path own = file.resolveSibling(path);
                if (!(tree(key, own, text(key, own)) instanceof ObjectNode configuration)) {
                    throw new ConfigException("%s: %s holds no configuration".formatted(key, own));
                }
                fields.set("configuration", configuration).remove("path");
            }
        }
        return root.equals(before) ? text : json(root);
    }

    private static String scheduler(String key, Path file) {
        String text = text(key, file);
        JsonNode root = tree(key, file, text);
        JsonNode before = root.deepCopy();
        for (JsonNode extender : root.path("extenders")) {
            for (String what : List.of("ca", "cert", "key")) {
                inline(key, extender.path("tlsConfig"), what + "File", what + "Data", Path.of(""));
            }
        }
        return root.equals(before) ? text : json(root);
    }

    /** Replaces a field that names a file by the field for its content, which takes precedence. */
    private static void inline(
            String key, JsonNode parent, String field, String dataField, Path directory) {
        String path = parent.path(field).asString("").strip();
        if (parent instanceof ObjectNode fields && !path.isEmpty()) {
            fields.remove(field);
            if (parent.path(dataField).asString("").isBlank()) {
                byte[] content =
                        text(key, directory.resolve(path)).getBytes(StandardCharsets.UTF_8);
                fields.put(dataField, Base64.getEncoder().encodeToString(content));
            }
        }
    }

    private static JsonNode tree(String key, Path file, String text) {
        try {
            var parsed = YamlTrees.parseFile(text.getBytes(StandardCharsets.UTF_8));
            if (!parsed.duplicateFields().isEmpty()) {
                throw new ConfigException(
                        "%s: %s has a field twice: %s"
                                .formatted(key, file, parsed.duplicateFields().getFirst()));
            }
            return parsed.value();
        } catch (ApiStatusException e) {
            throw new ConfigException(
                    "%s: %s is not valid YAML: %s".formatted(key, file, e.getMessage()), e);
        }
    }

    private static String text(String key, Path file) {
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new ConfigException("%s: %s exceeds the limit of 1 MiB".formatted(key, file));
            }
            return TextFiles.decode(bytes, file.toString());
        } catch (IOException e) {
            String reason =
                    switch (e) {
                        case NoSuchFileException _ -> "no such file";
                        case AccessDeniedException _ -> "permission denied";
                        default -> e.getMessage();
                    };
            throw new ConfigException("%s: cannot read %s: %s".formatted(key, file, reason), e);
        }
    }

    private static String json(Object value) {
        return JsonMapper.shared().writeValueAsString(value);
    }

    /** Names only, so that no secret reaches a log. */
    @Override
    public String toString() {
        return "SettingFiles" + texts.keySet();
    }
}
