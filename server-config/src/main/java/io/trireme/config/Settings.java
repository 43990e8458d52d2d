package io.trireme.config;

import io.trireme.api.codec.YamlTabs;
import io.trireme.api.codec.YamlTrees;
import io.trireme.common.text.TextFiles;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys of a YAML configuration file, overridden by {@code --key=value} arguments. Every key is
 * taken once by its reader; {@link #refuseUnknown} then names what nobody took.
 */
public final class Settings {
    private static final int FILE_SIZE_MAX_BYTES = 1 << 20;

    private final String source;
    private final SortedMap<String, Object> values = new TreeMap<>();
    private final TreeSet<String> taken = new TreeSet<>();

    // The layers of values, and what the readers made of each key.
    private final SortedMap<String, Object> inFile = new TreeMap<>();
    private final SortedMap<String, Object> onCommandLine = new TreeMap<>();
    private final TreeSet<String> fromCluster = new TreeSet<>();
    private final SortedMap<String, String> parsed = new TreeMap<>();
    private final SortedMap<String, String> presets = new TreeMap<>();
    private final TreeSet<String> byMachine = new TreeSet<>();

    private Settings(String source) {
        this.source = source;
    }

    /**
     * @param overrides arguments of the form {@code --key=value}
     * @throws ConfigException if the file cannot be read or an argument is malformed
     */
    public static Settings load(Path file, Collection<String> overrides) {
        var settings = new Settings(file.toString());
        settings.inFile.putAll(parse(file));
        for (String argument : overrides) {
            int equals = argument.indexOf('=');
            if (!argument.startsWith("--") || equals < 3) {
                throw new ConfigException(
                        "argument \"" + argument + "\" is not of the form --key=value");
            }
            settings.onCommandLine.put(
                    argument.substring(2, equals), argument.substring(equals + 1));
        }
        settings.values.putAll(settings.inFile);
        settings.values.putAll(settings.onCommandLine);
        return settings;
    }

    /** Overrides the file, and not the command line. A value in brackets is a YAML list. */
    void addClusterSettings(Map<String, String> settings) {
        settings.forEach((key, text) -> {
            if (!onCommandLine.containsKey(key)) {
                values.put(
                        key, ConfigText.value(text).startsWith("[") ? parseList(key, text) : text);
                fromCluster.add(key);
            }
        });
    }

    private static Object parseList(String key, String text) {
        try {
            return new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
        } catch (YAMLException e) {
            throw new ConfigException(key + " is not a YAML list: " + e.getMessage(), e);
        }
    }

    /** Every key that has been taken, with its value and source. */
    SortedMap<String, SettingValue> describe() {
        var described = new TreeMap<String, SettingValue>();
        for (String key : taken) {
            String preset = presets.getOrDefault(key, "");
            if (values.get(key) == null) {
                described.put(key, SettingValue.ofDefault(preset));
                continue;
            }
            String text = asArgument(values.get(key));
            String canonical = parsed.getOrDefault(key, text.strip());
            String layer =
                    onCommandLine.containsKey(key)
                            ? SettingValue.COMMAND_LINE
                            : fromCluster.contains(key) ? SettingValue.CLUSTER : SettingValue.FILE;
            described.put(
                    key,
                    new SettingValue(
                            text,
                            canonical.equals(preset) && !byMachine.contains(key) ? "" : canonical,
                            layer,
                            layer.equals(SettingValue.FILE) ? "" : asArgument(inFile.get(key)),
                            preset));
        }
        return described;
    }

    private static String asArgument(Object value) {
        return switch (value) {
            case null -> "";
            case List<?> list ->
                    list.stream().map(String::valueOf).collect(Collectors.joining(","));
            default -> value.toString();
        };
    }

    /** Notes a key's value and default in one notation, and returns the value. */
    private <T> T noted(String key, T value, T preset, Function<T, String> notation) {
        parsed.put(key, notation.apply(value));
        presets.put(key, notation.apply(preset));
        return value;
    }

    private static String durationText(Duration duration) {
        return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> parse(Path file) {
        String text;
        try {
            if (Files.size(file) > FILE_SIZE_MAX_BYTES) {
                throw new ConfigException(
                        file + " exceeds the 1 MiB limit for a configuration file");
            }
            text = TextFiles.read(file);
        } catch (NoSuchFileException e) {
            throw new ConfigException("the configuration " + file + " does not exist", e);
        } catch (IOException e) {
            throw new ConfigException(
                    "cannot read the configuration " + file + ": " + e.getMessage());
        }

        var options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        Object root;
        try {
            root = new Yaml(new SafeConstructor(options)).load(YamlTabs.toSpaces(text));
        } catch (YAMLException e) {
            throw new ConfigException(file + " is not YAML: " + YamlTrees.describe(e));
        }
        var values = new LinkedHashMap<String, Object>();
        if (root == null) {
            return values;
        }
        if (!(root instanceof Map<?, ?> map)) {
            throw new ConfigException(file + " must hold keys with values");
        }
        map.forEach((key, value) -> values.put(String.valueOf(key), value));
        return values;
    }

    /**
     * All keys with a single value or a list, as {@code --key=value} takes them. Cluster settings
     * are left out: in another server's file they would outlast their removal.
     */
    SortedMap<String, String> asArguments() {
        var own = new TreeMap<>(inFile);
        own.putAll(onCommandLine);
        var arguments = new TreeMap<String, String>();
        own.forEach((key, value) -> {
            if (value != null && !(value instanceof Map) && !value.equals(List.of())) {
                arguments.put(key, asArgument(value));
            }
        });
        return arguments;
    }

    public String text(String key, String preset) {
        return noted(key, findText(key).orElse(preset), preset, text -> text);
    }

    public String requireText(String key) {
        return findText(key)
                .orElseThrow(() ->
                        new ConfigException(
                                source + ": " + key + " is missing; " + configuredKeys()));
    }

    private String configuredKeys() {
        return values.isEmpty()
                ? "no keys are configured"
                : "the configured keys are " + String.join(", ", values.keySet());
    }

    public Optional<String> findText(String key) {
        taken.add(key);
        Object value = values.get(key);
        return switch (value) {
            case null -> Optional.empty();
            case String text when !text.isBlank() -> Optional.of(text.strip());
            case Number number -> Optional.of(number.toString());
            case Boolean flag -> Optional.of(flag.toString());
            default -> throw wrong(key, "must be one value");
        };
    }

    public Path requirePath(String key) {
        return Values.path(requireText(key));
    }

    public Optional<Path> findPath(String key) {
        return findText(key).map(Values::path);
    }

    public int number(String key, int preset, int min, int max) {
        int value =
                findText(key)
                        .map(text -> {
                            try {
                                int number = Integer.parseInt(text);
                                if (number >= min && number <= max) {
                                    return number;
                                }
                            } catch (NumberFormatException _) {
                                // Answered below, with the limits.
                            }
                            throw wrong(key, "must be a number from " + min + " to " + max);
                        })
                        .orElse(preset);
        return noted(key, value, preset, String::valueOf);
    }

    /**
     * Like {@link #number}, with a default that depends on the machine. A configured value never
     * counts as the default, so it compares equal on all servers.
     */
    int numberByMachine(String key, int preset, int min, int max) {
        byMachine.add(key);
        return number(key, preset, min, max);
    }

    /** Like {@link #numberByMachine}, for bytes whose default depends on another key. */
    long bytesWithDerivedDefault(String key, long preset, long min, long max) {
        byMachine.add(key);
        return bytes(key, preset, min, max);
    }

    /** A number such as {@code 0.1}. */
    public double decimal(String key, double preset, double min, double max) {
        presets.put(key, String.valueOf(preset));
        Optional<String> text = findText(key);
        if (text.isEmpty()) {
            return preset;
        }
        try {
            double number = new BigDecimal(text.get()).doubleValue();
            if (number >= min && number <= max) {
                return noted(key, number, preset, String::valueOf);
            }
        } catch (NumberFormatException _) {
            // Answered below, with the limits.
        }
        throw wrong(
                key,
                "must be a number from %s to %s"
                        .formatted(
                                BigDecimal.valueOf(min).toBigInteger(),
                                BigDecimal.valueOf(max).toBigInteger()));
    }

    /** Whether a key is {@code true}; a key that is not given is not. */
    public boolean flag(String key) {
        return flag(key, false);
    }

    public boolean flag(String key, boolean preset) {
        String text = text(key, Boolean.toString(preset));
        if (!text.equals("true") && !text.equals("false")) {
            throw wrong(key, "must be true or false");
        }
        return text.equals("true");
    }

    /** A whole number that must be there. */
    public long count(String key, long min, long max) {
        String text = requireText(key);
        if (text.matches("[0-9]{1,18}")) {
            long count = Long.parseLong(text);
            if (count >= min && count <= max) {
                return count;
            }
        }
        throw wrong(key, "must be a whole number from " + min + " to " + max);
    }

    /** Bytes such as {@code 2147483648}, {@code 512MiB}, {@code 2Gi} or {@code 2G}. */
    public long bytes(String key, long preset, long min, long max) {
        Optional<String> text = findText(key);
        if (text.isEmpty()) {
            return noted(key, preset, preset, String::valueOf);
        }
        long value =
                Values.findBytes(text.get())
                        .filter(bytes -> bytes.compareTo(BigDecimal.valueOf(min)) >= 0)
                        .filter(bytes -> bytes.compareTo(BigDecimal.valueOf(max)) <= 0)
                        .orElseThrow(() ->
                                wrong(
                                        key,
                                        "must be bytes such as 512MiB or 2GiB, from %d to %d"
                                                .formatted(min, max)))
                        .longValue();
        return noted(key, value, preset, String::valueOf);
    }

    /** A duration such as {@code 500ms}, {@code 5s}, {@code 1m30s} or {@code 1h}. */
    public Duration duration(String key, Duration preset) {
        Duration value = findText(key).map(text -> parseDuration(key, text)).orElse(preset);
        return noted(key, value, preset, Settings::durationText);
    }

    public HostPort requireAddress(String key) {
        return address(key, requireText(key));
    }

    public Optional<HostPort> findAddress(String key) {
        return findText(key).map(text -> address(key, text));
    }

    private HostPort address(String key, String text) {
        return HostPort.parse(text)
                .orElseThrow(() -> wrong(key, "must be an address of the form host:port"));
    }

    /** As {@link #requireAddresses}; none if the key is not there. */
    public SortedMap<String, HostPort> findAddresses(String key) {
        taken.add(key);
        return values.containsKey(key) ? requireAddresses(key) : new TreeMap<>();
    }

    /** Names with addresses, in name order. */
    public SortedMap<String, HostPort> requireAddresses(String key) {
        taken.add(key);
        if (!(values.get(key) instanceof Map<?, ?> map) || map.isEmpty()) {
            throw wrong(key, "must hold names with addresses of the form host:port");
        }
        var addresses = new TreeMap<String, HostPort>();
        map.forEach((name, address) ->
                addresses.put(
                        String.valueOf(name),
                        HostPort.parse(String.valueOf(address))
                                .orElseThrow(() ->
                                        wrong(
                                                key + "." + name,
                                                "must be an address of the form" + " host:port"))));
        return addresses;
    }

    public List<String> texts(String key) {
        taken.add(key);
        List<String> items =
                switch (values.get(key)) {
                    case null -> List.of();
                    case List<?> list -> list.stream().map(String::valueOf).toList();
                    case String text -> Stream.of(text.split(",")).map(String::strip).toList();
                    default -> throw wrong(key, "must be a list");
                };
        return noted(key, items, List.of(), Settings::asArgument);
    }

    /**
     * @throws ConfigException naming the keys that nobody asked for
     */
    public void refuseUnknown() {
        var unknown = new TreeSet<>(values.keySet());
        unknown.removeAll(taken);
        if (!unknown.isEmpty()) {
            throw new ConfigException(
                    source
                            + ": unknown key "
                            + String.join(", ", unknown)
                            + "; "
                            + ConfigKeys.hintFor(unknown.first())
                            + "known keys are "
                            + String.join(", ", taken));
        }
    }

    /** As {@link #duration(String, Duration)}, within limits. */
    public Duration duration(String key, Duration preset, Duration min, Duration max) {
        Duration duration = duration(key, preset);
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw wrong(key, "must be from %ds to %dh".formatted(min.toSeconds(), max.toHours()));
        }
        return duration;
    }

    private Duration parseDuration(String key, String text) {
        return Values.findDuration(text)
                .orElseThrow(() -> wrong(key, "must be a duration such as 500ms, 5s or 2m"));
    }

    private ConfigException wrong(String key, String why) {
        return new ConfigException(
                (fromCluster.contains(key) ? "the cluster setting " : source + ": ")
                        + key
                        + " is \""
                        + values.get(key)
                        + "\", but "
                        + why);
    }
}
