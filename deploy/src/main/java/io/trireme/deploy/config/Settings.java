package io.trireme.deploy.config;

import io.trireme.api.codec.YamlTabs;
import io.trireme.api.text.TextFiles;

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
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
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

    private Settings(String source) {
        this.source = source;
    }

    /**
     * @param overrides arguments of the form {@code --key=value}
     * @throws ConfigException if the file cannot be read or an argument is malformed
     */
    public static Settings load(Path file, Collection<String> overrides) {
        var settings = new Settings(file.toString());
        settings.values.putAll(parse(file));
        for (String argument : overrides) {
            int equals = argument.indexOf('=');
            if (!argument.startsWith("--") || equals < 3) {
                throw new ConfigException(
                        "argument \"" + argument + "\" is not of the form --key=value");
            }
            settings.values.put(argument.substring(2, equals), argument.substring(equals + 1));
        }
        return settings;
    }

    private static Map<String, Object> parse(Path file) {
        String text;
        try {
            if (Files.size(file) > FILE_SIZE_MAX_BYTES) {
                throw new ConfigException(
                        file + " exceeds the 1 MiB limit for a configuration file");
            }
            text = TextFiles.decodeStrictly(Files.readAllBytes(file), file.toString());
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
            throw new ConfigException(
                    file + " is not YAML: " + noBreakSpaceHint(text) + e.getMessage());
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

    /** A no-break space is invisible, and the parser reports a later line for it. */
    private static String noBreakSpaceHint(String text) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).split("#", 2)[0].contains("\u00a0")) {
                return "line " + (i + 1) + " has a no-break space, which is not a space in YAML\n";
            }
        }
        return "";
    }

    /** All keys with a single value or a list, as {@code --key=value} takes them. */
    SortedMap<String, String> asArguments() {
        var arguments = new TreeMap<String, String>();
        values.forEach(
                (key, value) -> {
                    if (value instanceof List<?> list) {
                        if (!list.isEmpty()) {
                            arguments.put(
                                    key,
                                    list.stream()
                                            .map(String::valueOf)
                                            .collect(Collectors.joining(",")));
                        }
                    } else if (value != null && !(value instanceof Map)) {
                        arguments.put(key, value.toString());
                    }
                });
        return arguments;
    }

    public String requireText(String key) {
        return findText(key)
                .orElseThrow(
                        () ->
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
        return findText(key)
                .map(
                        text -> {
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
    }

    /** A number such as {@code 0.1}. */
    public double decimal(String key, double preset, double min, double max) {
        Optional<String> text = findText(key);
        if (text.isEmpty()) {
            return preset;
        }
        try {
            double number = new BigDecimal(text.get()).doubleValue();
            if (number >= min && number <= max) {
                return number;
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
        String text = findText(key).orElse(Boolean.toString(preset));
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
            return preset;
        }
        return Values.findBytes(text.get())
                .filter(bytes -> bytes.compareTo(BigDecimal.valueOf(min)) >= 0)
                .filter(bytes -> bytes.compareTo(BigDecimal.valueOf(max)) <= 0)
                .orElseThrow(
                        () ->
                                wrong(
                                        key,
                                        "must be bytes such as 512MiB or 2GiB, from %d to %d"
                                                .formatted(min, max)))
                .longValue();
    }

    /** A duration such as {@code 500ms}, {@code 5s}, {@code 1m30s} or {@code 1h}. */
    public Duration duration(String key, Duration preset) {
        return findText(key).map(text -> parseDuration(key, text)).orElse(preset);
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
        map.forEach(
                (name, address) ->
                        addresses.put(
                                String.valueOf(name),
                                HostPort.parse(String.valueOf(address))
                                        .orElseThrow(
                                                () ->
                                                        wrong(
                                                                key + "." + name,
                                                                "must be an address of the form"
                                                                        + " host:port"))));
        return addresses;
    }

    public List<String> texts(String key) {
        taken.add(key);
        return switch (values.get(key)) {
            case null -> List.of();
            case List<?> list -> list.stream().map(String::valueOf).toList();
            case String text -> Stream.of(text.split(",")).map(String::strip).toList();
            default -> throw wrong(key, "must be a list");
        };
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
                            + "; known keys are "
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
                source + ": " + key + " is \"" + values.get(key) + "\", but " + why);
    }
}
