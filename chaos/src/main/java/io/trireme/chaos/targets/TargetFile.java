package io.trireme.chaos.targets;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The content of {@code --target FILE}. Its paths and commands are relative to its directory.
 *
 * @param image with busybox, for the application of level 5
 * @param timeout for each command
 */
public record TargetFile(
        Path file,
        Path kubeconfig,
        Optional<Path> encryptionKey,
        Optional<String> image,
        Duration timeout,
        List<Machine> machines) {
    private static final Pattern DURATION = Pattern.compile("([1-9][0-9]{0,4})([sm])");
    private static final List<String> ACTIONS =
            Arrays.stream(Action.values()).map(Action::key).toList();

    /** No fault may be configured without its repair. */
    private static final List<Map.Entry<Action, Action>> REPAIRS =
            List.of(
                    Map.entry(Action.KILL, Action.START),
                    Map.entry(Action.PARTITION, Action.HEAL),
                    Map.entry(Action.KILL_MACHINE, Action.START_MACHINE),
                    Map.entry(Action.STALL_DISK, Action.REPAIR_DISK),
                    Map.entry(Action.SLOW_DISK, Action.REPAIR_DISK),
                    Map.entry(Action.BLOCK_PEER_PORT, Action.UNBLOCK_PEER_PORT),
                    Map.entry(Action.CUT_POWER, Action.RESTORE_POWER));

    public TargetFile {
        machines = List.copyOf(machines);
    }

    /**
     * One server's machine.
     *
     * @param name the server's name
     * @param host passed to the commands; by default the name
     * @param api empty for the address that the server advertises
     * @param node the name of its Node; by default the server's
     * @param commands scripts for {@code sh}
     */
    public record Machine(
            String name,
            String host,
            Optional<URI> api,
            String node,
            Map<Action, String> commands) {
        public Machine {
            commands = Map.copyOf(commands);
        }
    }

    /**
     * @throws TargetFileException if the file is missing or has a mistake
     */
    public static TargetFile read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new TargetFileException("there is no file " + file);
        }
        try {
            var parsed = YamlTrees.parseFile(Files.readAllBytes(file));
            if (!parsed.duplicateFields().isEmpty()) {
                throw new TargetFileException(parsed.duplicateFields().getFirst());
            }
            return parse(file.toAbsolutePath().normalize(), parsed.value());
        } catch (ApiStatusException | TargetFileException e) {
            throw new TargetFileException(file + ": " + e.getMessage());
        }
    }

    private static TargetFile parse(Path file, JsonNode value) {
        var root =
                new Mapping(
                        "",
                        value,
                        List.of(
                                "kubeconfig",
                                "encryption-key",
                                "image",
                                "timeout",
                                "commands",
                                "machines"));
        Path kubeconfig = existing(file, "kubeconfig", root.require("kubeconfig"));
        JsonNode list = value.path("machines");
        if (!list.isArray() || list.isEmpty()) {
            throw new TargetFileException("machines must be a list with one entry for each server");
        }
        Map<Action, String> shared = commands(root);
        var machines = new ArrayList<Machine>();
        for (JsonNode entry : list) {
            Machine machine = machine("machines[" + machines.size() + "].", entry, shared);
            if (machines.stream().anyMatch(other -> other.name().equals(machine.name()))) {
                throw new TargetFileException("machines has " + machine.name() + " twice");
            }
            machines.add(machine);
        }
        return new TargetFile(
                file,
                kubeconfig,
                root.find("encryption-key").map(name -> existing(file, "encryption-key", name)),
                root.find("image"),
                duration(root.find("timeout").orElse("2m")),
                machines);
    }

    private static Machine machine(String prefix, JsonNode value, Map<Action, String> shared) {
        var entry = new Mapping(prefix, value, List.of("name", "host", "api", "node", "commands"));
        String name = entry.require("name");
        var commands = new EnumMap<Action, String>(Action.class);
        commands.putAll(shared);
        commands.putAll(commands(entry));
        for (var pair : REPAIRS) {
            if (commands.containsKey(pair.getKey()) && !commands.containsKey(pair.getValue())) {
                throw new TargetFileException(
                        "%s has the command %s but not %s, which undoes it"
                                .formatted(name, pair.getKey().key(), pair.getValue().key()));
            }
        }
        return new Machine(
                name,
                entry.find("host").orElse(name),
                entry.find("api").map(text -> address(prefix + "api", text)),
                entry.find("node").orElse(name),
                commands);
    }

    private static Map<Action, String> commands(Mapping parent) {
        var commands = new EnumMap<Action, String>(Action.class);
        if (parent.value().has("commands")) {
            var given =
                    new Mapping(
                            parent.prefix() + "commands.", parent.value().get("commands"), ACTIONS);
            for (Action action : Action.values()) {
                given.find(action.key()).ifPresent(script -> commands.put(action, script));
            }
        }
        return commands;
    }

    private static Path existing(Path file, String key, String name) {
        Path path =
                name.startsWith("~/")
                        ? Path.of(System.getProperty("user.home"), name.substring(2))
                        : file.resolveSibling(name);
        if (!Files.isRegularFile(path)) {
            throw new TargetFileException(key + ": there is no file " + path);
        }
        return path;
    }

    private static Duration duration(String text) {
        var match = DURATION.matcher(text);
        if (!match.matches()) {
            throw new TargetFileException("timeout must be a duration such as 30s or 2m");
        }
        long number = Long.parseLong(match.group(1));
        return match.group(2).equals("s") ? Duration.ofSeconds(number) : Duration.ofMinutes(number);
    }

    private static URI address(String key, String text) {
        var wrong = new TargetFileException(key + " must have the form https://HOST:PORT");
        try {
            var uri = new URI(text);
            if (!"https".equals(uri.getScheme())
                    || uri.getHost() == null
                    || uri.getUserInfo() != null) {
                throw wrong;
            }
            return uri;
        } catch (URISyntaxException _) {
            throw wrong;
        }
    }

    /** A YAML mapping with known keys. Errors never quote a value, which may be a secret. */
    private record Mapping(String prefix, JsonNode value, List<String> keys) {
        Mapping {
            String known = String.join(", ", keys);
            if (value == null || !value.isObject()) {
                String name =
                        prefix.isEmpty() ? "the file" : prefix.substring(0, prefix.length() - 1);
                throw new TargetFileException(name + " must be a mapping with the keys " + known);
            }
            for (String key : value.propertyNames()) {
                if (!keys.contains(key)) {
                    throw new TargetFileException(
                            "unknown key " + prefix + key + "; the keys are " + known);
                }
            }
        }

        Optional<String> find(String key) {
            if (!value.has(key)) {
                return Optional.empty();
            }
            JsonNode text = value.get(key);
            if (text.isNull() || (text.isString() && text.asString().isBlank())) {
                throw new TargetFileException(prefix + key + " is empty");
            }
            if (!text.isString() || text.asString().contains("\0")) {
                throw new TargetFileException(
                        prefix
                                + key
                                + (key.equals("timeout")
                                        ? " needs a unit, as in 30s or 2m"
                                        : " must be text; put it in quotes"));
            }
            return Optional.of(text.asString());
        }

        String require(String key) {
            return find(key)
                    .orElseThrow(() -> new TargetFileException(prefix + key + " is missing"));
        }
    }
}
