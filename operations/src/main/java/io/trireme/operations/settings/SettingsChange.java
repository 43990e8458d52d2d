package io.trireme.operations.settings;

import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.PathKeys;
import io.trireme.config.stored.SettingFiles;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** An operator's request. It has files in plaintext, so it is sent and never stored. */
public record SettingsChange(String id, SortedMap<String, Value> set, List<String> unset) {
    /** The name of the operation. */
    public static final String KIND = "settings";

    private static final String PARAMETER = "change";
    private static final int VALUE_LENGTH_MAX = 4096;

    /** A value with the files that it names. */
    public record Value(String text, SettingFiles files) {}

    public SettingsChange {
        ClusterSettings.requireChangeId(id);
        unset.forEach(ConfigKeys::requireSettable);
        set.forEach((key, value) -> {
            requireValue(key, value.text());
            value.files().requireNamesOf(key);
        });
    }

    private static void requireValue(String key, String text) {
        ConfigKeys.requireSettable(key);
        if (text.isBlank()) {
            throw new ConfigException(
                    "%s has no value; to remove it, run `trireme config unset %s`"
                            .formatted(key, key));
        }
        if (text.length() > VALUE_LENGTH_MAX) {
            throw new ConfigException(
                    "the value of %s exceeds %d characters".formatted(key, VALUE_LENGTH_MAX));
        }
    }

    /** Reads the arguments {@code KEY=VALUE}, and the files that they name on this machine. */
    public static SettingsChange setting(List<String> arguments) {
        var texts = new TreeMap<String, String>();
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            if (pair.length < 2) {
                throw new ConfigException("\"" + argument + "\" is not of the form KEY=VALUE");
            }
            String key = pair[0].strip();
            requireValue(key, pair[1]);
            if (texts.put(key, pair[1].strip()) != null) {
                throw new ConfigException(key + " is given twice");
            }
        }
        var set = new TreeMap<String, Value>();
        PathKeys.withAbsolutePaths(texts)
                .forEach(
                        (key, text) -> set.put(key, new Value(text, SettingFiles.read(key, text))));
        if (JsonMapper.shared().writeValueAsBytes(set).length > SettingFiles.BYTES_MAX) {
            throw tooLarge();
        }
        return new SettingsChange(UUID.randomUUID().toString(), set, List.of());
    }

    static ConfigException tooLarge() {
        return new ConfigException("the cluster settings with their files are limited to 1 MiB");
    }

    public static SettingsChange unsetting(List<String> keys) {
        return new SettingsChange(
                UUID.randomUUID().toString(), new TreeMap<>(), keys.stream().distinct().toList());
    }

    public Map<String, String> parameters() {
        return Map.of(PARAMETER, JsonMapper.shared().writeValueAsString(this));
    }

    static SettingsChange of(Map<String, String> parameters) {
        try {
            SettingsChange change =
                    JsonMapper.shared()
                            .readerFor(SettingsChange.class)
                            .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                            .readValue(parameters.getOrDefault(PARAMETER, ""));
            if (change != null) {
                return change;
            }
        } catch (JacksonException e) {
            // The parser's own message could quote a file.
            if (e.getCause() instanceof ConfigException cause) {
                throw cause;
            }
        }
        throw new ConfigException("the request is not a change of settings");
    }
}
