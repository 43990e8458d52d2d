package io.trireme.operations.recovery;

import io.trireme.common.io.Durable;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.store.Members;
import io.trireme.store.ratis.config.StoreConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A copy of the members' addresses outside the data directory. A server that has lost its data
 * finds the cluster by it, although its configuration lists only itself, or peers that have moved.
 */
public final class KnownPeers {
    private static final Logger log = LoggerFactory.getLogger(KnownPeers.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final ServerConfig config;
    private String written = "";

    public KnownPeers(ServerConfig config) {
        this.config = config;
    }

    /** Keeps the copy current until the result is closed. */
    public BackgroundLoop follow(Members members) {
        var loop =
                FeatureLoops.of(
                        "known-peers",
                        "cannot record the members' addresses; a self-repair depends on the setting members",
                        Duration.ofMinutes(1),
                        () -> {
                            record(members.all());
                            return PERIOD;
                        });
        loop.start();
        return loop;
    }

    void record(List<Members.Member> members) throws IOException {
        var text = new StringBuilder(header());
        members.forEach(one -> text.append(one.id() + " " + one.address() + "\n"));
        if (!written.contentEquals(text)) {
            Durable.write(file(), text.toString());
            written = text.toString();
        }
    }

    /** Returns the configuration with the recorded addresses of the other members. */
    StoreConfig addTo(StoreConfig store) {
        var peers = new TreeMap<String, InetSocketAddress>(store.peers());
        for (String line : read()) {
            String[] words = line.split(" ", 2);
            Optional<HostPort> address = HostPort.parse(words[words.length - 1]);
            if (address.isPresent()
                    && StoreConfig.isMemberId(words[0])
                    && !words[0].equals(store.self())) {
                peers.put(words[0], address.get().socketAddress());
            }
        }
        return store.withPeers(peers);
    }

    private List<String> read() {
        try {
            String text = Files.exists(file()) ? Files.readString(file()) : "";
            return text.startsWith(header())
                    ? text.substring(header().length()).lines().toList()
                    : List.of();
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("file", file())
                    .addKeyValue("reason", e)
                    .log("cannot read the recorded addresses; using the setting members");
            return List.of();
        }
    }

    /** The copy does not apply after a restore, or after an operator has listed other peers. */
    private String header() {
        var others = new TreeMap<>(config.members());
        others.remove(config.name());
        return config.clusterId() + " " + others + "\n";
    }

    private Path file() {
        return config.pkiDir().resolve(config.name() + "-known-peers");
    }
}
