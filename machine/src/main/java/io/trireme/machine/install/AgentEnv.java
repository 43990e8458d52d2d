package io.trireme.machine.install;

import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.node.agent.CaHash;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file {@code agent.env}, which the agent's unit reads.
 *
 * @param options the agent's other arguments
 * @param environment the variables that the agent itself reads
 */
record AgentEnv(
        String servers,
        String caHash,
        List<String> options,
        SortedMap<String, String> environment) {
    /** The flags that {@code init} and {@code join} set themselves. */
    private static final Pattern RESERVED =
            Pattern.compile("--(server|ca-hash|token|token-file|data-dir|node-name)(=.*)?");

    private static final Pattern NODE_IP = Pattern.compile("--node-ip[= ]([^ ,]+)");

    /** A variable and not a flag, so that a rollback to 0.4.0 ignores it. */
    private static final String POD_METADATA_ACCESS = "TRIREME_POD_METADATA_ACCESS";

    static AgentEnv of(HostPort server, CaHash caHash, MachineSpec machine) {
        for (String argument : machine.agentArguments()) {
            // systemd splits the options at spaces, and interprets quotes and backslashes.
            if (!argument.matches("[\\w@+=:,./<%*-]+")) {
                throw new ConfigException(
                        "--agent-arg \""
                                + argument
                                + "\" must be one word without quotes, such as --agent-arg=--max-pods=50");
            }
            if (RESERVED.matcher(argument).matches()) {
                throw new ConfigException(
                        "--agent-arg cannot set "
                                + argument.split("=", 2)[0]
                                + "; it is set for you, or by --name");
            }
        }
        var own = Stream.of("--node-name=" + machine.name(), "--node-ip=" + machine.address());
        return new AgentEnv(
                "https://" + server,
                caHash.toString(),
                Stream.concat(own, machine.agentArguments().stream()).toList(),
                new TreeMap<>());
    }

    static AgentEnv read(MachineFiles files) throws IOException {
        var values = new TreeMap<String, String>();
        for (String line : readText(files).lines().toList()) {
            String[] parts = line.split("=", 2);
            if (parts.length == 2) {
                values.put(parts[0].strip(), parts[1].strip().replaceAll("^([\"'])(.*)\\1$", "$2"));
            }
        }
        if (!values.containsKey("SERVERS") || !values.containsKey("CA_HASH")) {
            throw new ConfigException(files.agentEnv() + " must set SERVERS and CA_HASH");
        }
        var environment = new TreeMap<>(values);
        environment.keySet().removeIf(key -> !key.startsWith("TRIREME_"));
        return new AgentEnv(
                values.get("SERVERS"),
                values.get("CA_HASH"),
                split(values.getOrDefault("OPTIONS", "")),
                environment);
    }

    private static String readText(MachineFiles files) throws IOException {
        return TextFiles.read(files.agentEnv());
    }

    /** Puts a server first in {@code SERVERS}, and keeps the file's other servers and lines. */
    static void addServer(MachineFiles files, HostPort server) throws IOException {
        set(files, "SERVERS", "https://" + server + "," + read(files).servers());
    }

    /** The node's primary address, unless the agent takes that of the default route. */
    Optional<String> findAddress() {
        return NODE_IP.matcher(String.join(" ", options))
                .results()
                .findFirst()
                .map(found -> found.group(1));
    }

    /** Pins the node's primary address. The address of a second family stays. */
    AgentEnv withAddress(String address) {
        String words = String.join(" ", options);
        String option = "--node-ip=" + address;
        return withOptions(
                findAddress().isPresent()
                        ? NODE_IP.matcher(words).replaceFirst(option)
                        : words + " " + option);
    }

    /**
     * Leaves the address to the agent. It finds only one IPv4 address, so IPv6 and dual-stack nodes
     * keep theirs.
     */
    AgentEnv withoutAddress() {
        String words = String.join(" ", options);
        var found = NODE_IP.matcher(words).results().toList();
        return found.size() == 1
                        && !words.startsWith(",", found.getFirst().end())
                        && !found.getFirst().group(1).contains(":")
                ? withOptions(NODE_IP.matcher(words).replaceFirst(""))
                : this;
    }

    /** Keeps pods from the cloud's metadata service, which serves the machine's user data. */
    AgentEnv withoutPodMetadata() {
        var more = new TreeMap<>(environment);
        more.put(POD_METADATA_ACCESS, "deny");
        return new AgentEnv(servers, caHash, options, more);
    }

    private AgentEnv withOptions(String words) {
        return new AgentEnv(servers, caHash, split(words), environment);
    }

    private static List<String> split(String words) {
        return Stream.of(words.split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }

    /** Replaces {@code OPTIONS}, and keeps the file's other lines. */
    void writeOptions(MachineFiles files) throws IOException {
        set(files, "OPTIONS", String.join(" ", options));
    }

    private static void set(MachineFiles files, String key, String value) throws IOException {
        String text = readText(files);
        String line = key + "=" + value;
        Matcher old = Pattern.compile("(?m)^\\h*" + key + "\\h*=.*").matcher(text);
        MachineFiles.write(
                files.agentEnv(),
                old.find()
                        ? old.replaceAll(Matcher.quoteReplacement(line))
                        : text.stripTrailing() + "\n" + line + "\n");
    }

    String text() {
        return "SERVERS=%s\nCA_HASH=%s\nOPTIONS=%s\n"
                        .formatted(servers, caHash, String.join(" ", options))
                + environment.entrySet().stream()
                        .map(one -> one.getKey() + "=" + one.getValue() + "\n")
                        .collect(Collectors.joining());
    }

    /** The arguments of {@code trireme agent}, as in the unit. */
    List<String> arguments(MachineFiles files) {
        var fixed =
                Stream.of(
                        "--server=" + servers,
                        "--ca-hash=" + caHash,
                        "--token-file=" + files.agentToken(),
                        "--data-dir=" + files.agentData());
        return Stream.concat(fixed, options.stream()).toList();
    }
}
