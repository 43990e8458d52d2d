package io.trireme.node.network;

import static io.trireme.node.network.NetworkPlan.WIREGUARD;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.trireme.common.io.Durable;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.Links;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The WireGuard device with its key and peers. It outlives the agent. */
final class WireGuardDevice {
    private static final Logger log = LoggerFactory.getLogger(WireGuardDevice.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PEERS_PER_COMMAND = 100;

    /**
     * Both ends start handshakes. A rebooted node thus replaces its lost sessions at once, and a
     * node whose clock went back, whose own handshakes count as replays, is still reached.
     */
    private static final String KEEPALIVE_SECONDS = "25";

    /**
     * Outside the agent's unit, and not stopped early in a shutdown, when volumes still need it.
     */
    private static final List<String> OWN_SCOPE =
            List.of(
                    "systemd-run",
                    "--scope",
                    "--quiet",
                    "--collect",
                    "--property=DefaultDependencies=no");

    private final Commands commands;
    private final Path keyFile;
    private final Consumer<String> changes;

    WireGuardDevice(Commands commands, Path directory, Consumer<String> changes) {
        this.commands = commands;
        this.keyFile = directory.resolve("private.key");
        this.changes = changes;
    }

    void sync(NetworkPlan plan, Links links) throws IOException, InterruptedException {
        String privateKey = privateKey();
        Optional<Links.Link> link = links.find(WIREGUARD);
        if (link.isEmpty()) {
            create();
        }
        // A peer's own address arrives here too. WireGuard has checked that it is the peer's.
        new Sysctls(commands, changes).allowAsymmetricRoutes(WIREGUARD);
        var batch = new Batch("ip");
        Devices.bringUp(batch, WIREGUARD, link, plan.mtu());
        Devices.syncTunnelAddresses(batch, WIREGUARD, plan, link);
        batch.run(commands, changes);
        String port = String.valueOf(WireGuardPlan.PORT);
        String[] own = dump().getFirst();
        if (!own[0].equals(privateKey) || !own[2].equals(port)) {
            commands.run(
                    List.of(
                            "wg",
                            "set",
                            WIREGUARD,
                            "listen-port",
                            port,
                            "private-key",
                            "/dev/stdin"),
                    privateKey);
            changes.accept("key and port of " + WIREGUARD);
        }
    }

    String publicKey() throws InterruptedException {
        return dump().getFirst()[1];
    }

    /** Leaves the sessions of unchanged peers alone. */
    void syncPeers(WireGuardPlan plan) throws InterruptedException {
        var actual = new TreeMap<String, Set<IpPrefix>>();
        dump().stream()
                .skip(1)
                .forEach(fields ->
                        actual.put(
                                fields[0],
                                Stream.of(fields[3].split(","))
                                        .flatMap(text -> IpPrefix.parse(text).stream())
                                        .collect(toSet())));
        var clauses = new ArrayList<List<String>>();
        actual.keySet().stream()
                .filter(key -> !plan.peers().containsKey(key))
                .forEach(key -> clauses.add(List.of("peer", key, "remove")));
        plan.peers()
                .forEach((key, peer) -> {
                    if (!peer.allowed().equals(actual.get(key))) {
                        String allowed =
                                peer.allowed().stream()
                                        .map(IpPrefix::toString)
                                        .collect(joining(","));
                        // Afterwards WireGuard follows the address that the peer sends
                        // from.
                        clauses.add(
                                List.of(
                                        "peer",
                                        key,
                                        "endpoint",
                                        peer.endpoint(),
                                        "persistent-keepalive",
                                        KEEPALIVE_SECONDS,
                                        "allowed-ips",
                                        allowed));
                    }
                });
        for (var some :
                clauses.stream().gather(Gatherers.windowFixed(PEERS_PER_COMMAND)).toList()) {
            var argv = new ArrayList<>(List.of("wg", "set", WIREGUARD));
            some.forEach(argv::addAll);
            commands.run(argv, "");
            changes.accept("peers of " + WIREGUARD);
        }
    }

    /** The fields of the device, which include its private key, and then those of each peer. */
    private List<String[]> dump() throws InterruptedException {
        return commands.run("wg", "show", WIREGUARD, "dump")
                .lines()
                .map(line -> line.split("\t", -1))
                .toList();
    }

    private void create() throws InterruptedException {
        var kernel =
                commands.execute(
                        List.of("ip", "link", "add", WIREGUARD, "type", "wireguard"), "", TIMEOUT);
        if (kernel.exitCode() != 0) {
            var argv = new ArrayList<>(hasSystemd() ? OWN_SCOPE : List.<String>of());
            // With LOG_LEVEL the daemon would keep our pipes. It exits when its device is deleted.
            argv.addAll(
                    List.of(
                            "setsid",
                            "--wait",
                            "env",
                            "-u",
                            "LOG_LEVEL",
                            "wireguard-go",
                            WIREGUARD));
            try {
                commands.run(argv, "");
            } catch (CommandException e) {
                throw new IllegalStateException(
                        "the kernel has no WireGuard (%s), so install wireguard-go: %s"
                                .formatted(kernel.stderr().strip(), e.getMessage()),
                        e);
            }
        }
        log.atInfo()
                .addKeyValue("implementation", kernel.exitCode() == 0 ? "kernel" : "wireguard-go")
                .log("WireGuard device created");
    }

    private boolean hasSystemd() throws InterruptedException {
        return commands.execute(List.of("test", "-d", "/run/systemd/system"), "", TIMEOUT)
                        .exitCode()
                == 0;
    }

    /** A missing or damaged key is replaced, since peers follow the published one. */
    private String privateKey() throws IOException, InterruptedException {
        String key = Files.exists(keyFile) ? Files.readString(keyFile, ISO_8859_1).strip() : "";
        if (!NodeEncryption.KEY.matcher(key).matches()) {
            try {
                key = commands.run("wg", "genkey").strip();
            } catch (CommandException e) {
                throw new IllegalStateException(
                        "pod-network is wireguard, which needs wireguard-tools: " + e.getMessage(),
                        e);
            }
            Durable.createDirectories(keyFile.getParent());
            Durable.write(
                    keyFile,
                    key + "\n",
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            log.atInfo().addKeyValue("file", keyFile).log("WireGuard key created");
        }
        return key;
    }
}
