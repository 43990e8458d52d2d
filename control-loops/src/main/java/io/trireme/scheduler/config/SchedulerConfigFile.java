package io.trireme.scheduler.config;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A file with a {@code kubescheduler.config.k8s.io/v1} KubeSchedulerConfiguration. */
public final class SchedulerConfigFile {
    static final String API_VERSION = "kubescheduler.config.k8s.io/v1";

    private static final Logger log = LoggerFactory.getLogger(SchedulerConfigFile.class);
    private static final String KIND = "KubeSchedulerConfiguration";
    private static final int SIZE_MAX_BYTES = 1 << 20;
    private static final long BACKOFF_MAX_SECONDS = Duration.ofDays(1).toSeconds();

    /** They configure the kube-scheduler process, which a server replaces. */
    private static final List<String> NOT_APPLICABLE =
            List.of(
                    "clientConnection",
                    "leaderElection",
                    "parallelism",
                    "enableProfiling",
                    "enableContentionProfiling",
                    "delayCacheUntilActive");

    private SchedulerConfigFile() {}

    /**
     * Reads YAML or JSON, in UTF-8 or, with a byte order mark, UTF-16.
     *
     * @throws IllegalArgumentException naming the field that is wrong
     */
    public static SchedulerPolicy read(Path file, PluginRegistry registry) throws IOException {
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(SIZE_MAX_BYTES + 1);
        }
        if (bytes.length > SIZE_MAX_BYTES) {
            throw new IllegalArgumentException("the file is larger than 1 MiB");
        }
        return policy(new PluginArguments(KIND, parse(bytes)), registry);
    }

    private static JsonNode parse(byte[] bytes) {
        try {
            var parsed = YamlTrees.parseFile(bytes);
            if (!parsed.duplicateFields().isEmpty()) {
                throw new IllegalArgumentException(String.join("; ", parsed.duplicateFields()));
            }
            return parsed.value();
        } catch (ApiStatusException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static SchedulerPolicy policy(PluginArguments root, PluginRegistry registry) {
        requireValue(root, "apiVersion", API_VERSION, "");
        requireValue(root, "kind", KIND, "");
        List<String> ignored = NOT_APPLICABLE.stream().filter(root::has).toList();
        if (!ignored.isEmpty()) {
            log.atInfo()
                    .addKeyValue("fields", ignored)
                    .log("scheduler-config has fields that do not apply to the built-in scheduler");
        }
        var extenders = new ExtenderReader();
        root.objects("extenders").forEach(extenders::add);
        long initialBackoff = root.integer("podInitialBackoffSeconds", 1, 1, BACKOFF_MAX_SECONDS);
        long maxBackoff = root.integer("podMaxBackoffSeconds", 10, 1, BACKOFF_MAX_SECONDS);
        if (maxBackoff < initialBackoff) {
            throw root.invalid("podMaxBackoffSeconds", "must be at least podInitialBackoffSeconds");
        }
        var reader =
                new ProfileReader(
                        registry,
                        (int) root.integer("percentageOfNodesToScore", 0, 0, 100),
                        extenders.ignoredResources());
        List<PluginArguments> given = root.objects("profiles");
        var profiles = new ArrayList<Profile>();
        for (PluginArguments profile : given) {
            profiles.add(reader.read(profile, given.size() == 1 ? Profile.DEFAULT_NAME : ""));
        }
        if (given.isEmpty()) {
            profiles.add(
                    reader.read(
                            new PluginArguments("profile", MissingNode.getInstance()),
                            Profile.DEFAULT_NAME));
        }
        root.rejectUnknownFields();
        return new SchedulerPolicy(
                profiles,
                extenders.extenders(),
                Duration.ofSeconds(initialBackoff),
                Duration.ofSeconds(maxBackoff));
    }

    static void requireValue(PluginArguments object, String field, String wanted, String fallback) {
        String value = object.string(field, fallback);
        if (!value.equals(wanted)) {
            throw object.invalid(field, "must be " + wanted + ", not \"" + value + '"');
        }
    }
}
