package io.trireme.chaos.targets;

import io.trireme.api.codec.ConfigNode;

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
                    Map.entry(Action.PAUSE_AGENT, Action.RESUME_AGENT),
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
            var root = new ConfigNode(ConfigNode.tree(Files.readAllBytes(file)), "", true);
            return parse(file.toAbsolutePath().normalize(), root);
        } catch (IllegalArgumentException | TargetFileException e) {
            throw new TargetFileException(file + ": " + e.getMessage());
        }
    }

    private static TargetFile parse(Path file, ConfigNode root) {
        root.allowOnly("kubeconfig", "encryption-key", "image", "timeout", "commands", "machines");
        Path kubeconfig = existing(file, "kubeconfig", requireText(root.field("kubeconfig")));
        Map<Action, String> shared = commands(root);
        var machines = new ArrayList<Machine>();
        for (ConfigNode entry : root.field("machines").requireItems()) {
            Machine machine = machine(entry, shared);
            if (machines.stream().anyMatch(other -> other.name().equals(machine.name()))) {
                throw new TargetFileException("machines has " + machine.name() + " twice");
            }
            machines.add(machine);
        }
        return new TargetFile(
                file,
                kubeconfig,
                findText(root, "encryption-key")
                        .map(name -> existing(file, "encryption-key", name)),
                findText(root, "image"),
                duration(root.field("timeout")),
                machines);
    }

    private static Machine machine(ConfigNode entry, Map<Action, String> shared) {
        entry.allowOnly("name", "host", "api", "node", "commands");
        String name = requireText(entry.field("name"));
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
                findText(entry, "host").orElse(name),
                findText(entry, "api").map(text -> address(entry.field("api").path(), text)),
                findText(entry, "node").orElse(name),
                commands);
    }

    private static Map<Action, String> commands(ConfigNode parent) {
        var commands = new EnumMap<Action, String>(Action.class);
        ConfigNode given = parent.field("commands");
        given.allowOnly(ACTIONS.toArray(String[]::new));
        for (Action action : Action.values()) {
            findText(given, action.key()).ifPresent(script -> commands.put(action, script));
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

    private static Duration duration(ConfigNode node) {
        var match = DURATION.matcher(node.isSet() ? node.value().asString("") : "2m");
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

    private static Optional<String> findText(ConfigNode parent, String key) {
        ConfigNode node = parent.field(key);
        return node.value().isMissingNode() ? Optional.empty() : Optional.of(requireText(node));
    }

    private static String requireText(ConfigNode node) {
        if (node.requireText().isBlank() || node.text().contains("\0")) {
            throw node.error("must not be blank or contain NUL");
        }
        return node.text();
    }
}
