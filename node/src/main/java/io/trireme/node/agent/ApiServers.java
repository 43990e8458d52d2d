package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.names.IpAddress;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The API servers that the agent knows: the configured ones, and the endpoints of the {@code
 * kubernetes} Service. The endpoints are stored, so a restart finds a server although the
 * configured one is gone.
 */
final class ApiServers {
    private static final Logger log = LoggerFactory.getLogger(ApiServers.class);
    static final String FILE = "api-servers";

    private static final Duration FORMER_RETENTION = Duration.ofHours(1);

    private final List<URI> configured;
    private final DataDirectory directory;
    private final RandomGenerator random;
    private volatile List<URI> discovered;
    private volatile boolean confirmed;
    private volatile boolean frozen;

    /** Earlier endpoints, each with the time at which it is forgotten. */
    private final Map<URI, Deadline> former = new ConcurrentHashMap<>();

    private ApiServers(
            List<URI> configured,
            List<URI> discovered,
            DataDirectory directory,
            RandomGenerator random) {
        this.configured = configured;
        this.discovered = discovered;
        this.directory = directory;
        this.random = random;
    }

    static ApiServers load(List<URI> configured, DataDirectory directory, RandomGenerator random)
            throws IOException {
        List<URI> stored = List.of();
        try {
            stored = directory.find(FILE, ApiServers::parse).orElse(stored);
        } catch (AgentConfigException e) {
            log.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("ignoring the damaged list of API servers");
        }
        return new ApiServers(configured, stored, directory, random);
    }

    static List<URI> parse(byte[] file) {
        return new String(file, UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> JoinConfig.serverUrl(URI.create(line.strip())))
                .toList();
    }

    /** The configured servers, then the others. Each group is shuffled to spread the agents. */
    List<URI> candidates() {
        return Stream.of(configured, discovered)
                .flatMap(group -> {
                    var shuffled = new ArrayList<>(group);
                    Collections.shuffle(shuffled, random);
                    return shuffled.stream();
                })
                .distinct()
                .toList();
    }

    /** The candidates that the cluster names as its endpoints; all of them until it has. */
    List<URI> endpoints() {
        List<URI> known = discovered;
        return candidates().stream().filter(one -> known.isEmpty() || known.contains(one)).toList();
    }

    /** Follows the EndpointSlice that the servers maintain. */
    void follow(Informer<EndpointSlice> slices) {
        slices.addHandler(
                new EventHandler<>() {
                    @Override
                    public void added(EndpointSlice slice) {
                        update(slice);
                    }

                    @Override
                    public void updated(EndpointSlice before, EndpointSlice after) {
                        update(after);
                    }

                    @Override
                    public void deleted(EndpointSlice slice) {
                        // The last known servers stay until the slice is created again.
                    }
                });
    }

    /** The candidates, and the servers that have left the endpoints lately. */
    List<URI> recent() {
        former.values().removeIf(Deadline::passed);
        return Stream.concat(candidates().stream(), former.keySet().stream()).distinct().toList();
    }

    /**
     * Whether the cluster has named the server to this agent. The stored list may be out of date.
     */
    boolean isEndpoint(URI server) {
        return confirmed && discovered.contains(server);
    }

    /**
     * Stores a server of the history that the node moves to, and ignores the old one's endpoints.
     */
    void keepForNextAgent(URI server) {
        frozen = true;
        store(Stream.concat(Stream.of(server), discovered.stream()).distinct().toList());
    }

    boolean hasAddress(InetAddress address) {
        var wanted = IpAddress.find(address.getHostAddress());
        return Stream.concat(configured.stream(), discovered.stream())
                .map(server -> IpAddress.find(server.getHost().replaceAll("[\\[\\]]", "")))
                .anyMatch(found -> found.isPresent() && found.equals(wanted));
    }

    void update(EndpointSlice slice) {
        List<URI> servers = urls(slice);
        confirmed = !servers.isEmpty();
        if (frozen || servers.isEmpty() || servers.equals(discovered)) {
            return;
        }
        discovered.forEach(server -> former.put(server, Deadline.in(FORMER_RETENTION)));
        discovered = servers;
        log.atInfo().addKeyValue("servers", servers).log("API server endpoints changed");
        store(servers);
    }

    private void store(List<URI> servers) {
        String lines = servers.stream().map(url -> url + "\n").collect(Collectors.joining());
        try {
            directory.write(FILE, lines.getBytes(UTF_8));
        } catch (IOException e) {
            log.atWarn().setCause(e).log("cannot store the list of API servers");
        }
    }

    private static List<URI> urls(EndpointSlice slice) {
        var urls = new TreeSet<URI>();
        for (var port : Objects.requireNonNullElse(slice.getPorts(), List.<EndpointPort>of())) {
            if (!"https".equals(port.getName()) || port.getPort() == null) {
                continue;
            }
            Stream.ofNullable(slice.getEndpoints())
                    .flatMap(List::stream)
                    .flatMap(endpoint -> endpoint.getAddresses().stream())
                    .flatMap(text -> IpAddress.find(text).stream())
                    .map(ip -> ip.isV4() ? ip.canonical() : "[" + ip.canonical() + "]")
                    .forEach(
                            host -> urls.add(URI.create("https://" + host + ":" + port.getPort())));
        }
        return List.copyOf(urls);
    }
}
