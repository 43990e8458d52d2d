package io.trireme.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.Names;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.retry.Backoff;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.csi.v1.PluginRegistration.InfoRequest;
import io.trireme.node.kubelet.csi.v1.PluginRegistration.PluginInfo;
import io.trireme.node.kubelet.csi.v1.PluginRegistration.RegistrationStatus;
import io.trireme.node.kubelet.csi.v1.RegistrationGrpc;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.PeriodicTask;
import io.trireme.node.task.Tasks;
import io.trireme.node.task.Wakeup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;

/** The CSI drivers whose registrar has a socket in {@code plugins_registry}. */
public final class CsiPlugins implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CsiPlugins.class);
    private static final Duration SCAN_PERIOD = Duration.ofSeconds(1);
    private static final Duration REGISTRAR_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_MAX = Duration.ofSeconds(30);

    /** After a start, drivers get this long to register before their entries are removed. */
    private static final Duration START_GRACE = Duration.ofMinutes(1);

    private static final int DEPTH_MAX = 3;

    /** One socket file. A registrar that restarts creates another at the same path. */
    private record SocketFile(Path path, Object inode, FileTime modified) {}

    private final Path directory;
    private final NodeContext context;
    private final Informer<Node> node;
    private final Runnable registered;
    private final CsiNodeInfo nodeInfo;
    private final Tasks tasks = new Tasks();
    private final Wakeup publisher = new Wakeup();
    private final Deadline startGrace = Deadline.in(START_GRACE);

    /** Guards {@link #nodeInfo} and {@link #seen}. */
    private final ReentrantLock publishing = new ReentrantLock();

    /** The drivers that have registered since the start. */
    private final Set<String> seen = new HashSet<>();

    /** The sockets of the last scan, and their threads. */
    private final Map<SocketFile, Thread> sockets = new HashMap<>();

    private final Map<SocketFile, CsiPlugin> plugins = new ConcurrentHashMap<>();

    /** The Node's UID at the last scan. */
    private String nodeUid = "";

    /**
     * @param registered called when a driver has registered; must not block
     */
    public CsiPlugins(
            Path directory, NodeContext context, Informer<Node> node, Runnable registered) {
        this.directory = directory;
        this.context = context;
        this.node = node;
        this.registered = registered;
        this.nodeInfo = new CsiNodeInfo(context);
    }

    public void start() {
        tasks.start(
                "plugin-scan", () -> PeriodicTask.repeat(this::poll, SCAN_PERIOD, new Wakeup()));
        tasks.start("csi-node", this::publishForever);
    }

    public Optional<CsiPlugin> find(String driver) {
        return Optional.ofNullable(byName().get(driver));
    }

    /** While a driver is replaced it can have two sockets; the newer one is used. */
    private Map<String, CsiPlugin> byName() {
        var byName = new TreeMap<String, CsiPlugin>();
        plugins.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().modified()))
                .forEach(entry -> byName.put(entry.getValue().name(), entry.getValue()));
        return byName;
    }

    private Duration poll() throws IOException {
        String uid =
                node.find(ObjectKey.clusterScoped(context.nodeName()))
                        .map(found -> found.getMetadata().getUid())
                        .orElse("");
        if (!uid.equals(nodeUid)) {
            nodeUid = uid;
            publisher.signal();
        }
        follow(scan());
        return SCAN_PERIOD;
    }

    private Set<SocketFile> scan() throws IOException {
        if (Files.notExists(directory)) {
            Files.createDirectories(directory);
        }
        var found = new HashSet<SocketFile>();
        try (var files =
                Files.find(
                        directory,
                        DEPTH_MAX,
                        (path, file) ->
                                file.isOther() && !path.getFileName().toString().startsWith("."))) {
            for (Path path : files.toList()) {
                var file = Files.readAttributes(path, BasicFileAttributes.class);
                found.add(new SocketFile(path, file.fileKey(), file.lastModifiedTime()));
            }
        }
        return found;
    }

    private void follow(Set<SocketFile> found) {
        for (SocketFile socket : List.copyOf(sockets.keySet())) {
            if (!found.contains(socket)) {
                sockets.remove(socket).interrupt();
            }
        }
        for (SocketFile socket : found) {
            sockets.computeIfAbsent(socket, _ -> tasks.start("plugin-socket", () -> serve(socket)));
        }
    }

    /** Keeps a socket's driver registered until the thread is interrupted. */
    private void serve(SocketFile socket) throws InterruptedException {
        try {
            registerEventually(socket);
            registered.run();
            new CountDownLatch(1).await();
        } finally {
            if (plugins.remove(socket) != null) {
                log.atInfo().addKeyValue("socket", socket.path()).log("CSI driver deregistered");
                publisher.signal();
            }
        }
    }

    private void registerEventually(SocketFile socket) throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(250), RETRY_MAX);
        String lastError = "";
        while (true) {
            try {
                register(socket);
                return;
            } catch (RuntimeException e) {
                if (plugins.remove(socket) != null) {
                    publisher.signal();
                }
                if (!e.toString().equals(lastError)) {
                    lastError = e.toString();
                    log.atWarn()
                            .addKeyValue("socket", socket.path())
                            .addKeyValue("reason", e.getMessage())
                            .log("plugin registration failed, will retry");
                }
            }
            Thread.sleep(backoff.next());
        }
    }

    /** A registrar exits when it is notified of a failure, so an API outage is not reported. */
    private void register(SocketFile socket) throws InterruptedException {
        var registrar = new PluginSocket(socket.path(), context.eventLoops());
        PluginInfo info =
                registrar.call(
                        RegistrationGrpc::newBlockingStub,
                        REGISTRAR_TIMEOUT,
                        service -> service.getInfo(InfoRequest.getDefaultInstance()));
        try {
            install(socket, query(info, registrar));
        } catch (RegistrationException | CsiException e) {
            notify(registrar, RegistrationStatus.newBuilder().setError(e.getMessage()));
            throw e;
        }
        notify(registrar, RegistrationStatus.newBuilder().setPluginRegistered(true));
        log.atInfo().addKeyValue("driver", info.getName()).log("CSI driver registered");
    }

    private CsiPlugin query(PluginInfo info, PluginSocket registrar) throws InterruptedException {
        if (!info.getType().equals("CSIPlugin")) {
            throw new RegistrationException(
                    "no handler registered for plugin type: " + info.getType());
        }
        if (!Names.dns1123Subdomain(info.getName().toLowerCase(Locale.ROOT)).isEmpty()) {
            throw new RegistrationException("invalid CSI driver name \"" + info.getName() + "\"");
        }
        if (info.getSupportedVersionsList().stream()
                .noneMatch(version -> version.matches("v?1\\..*"))) {
            throw new RegistrationException(
                    "none of the CSI versions %s of driver %s is 1.x"
                            .formatted(info.getSupportedVersionsList(), info.getName()));
        }
        String endpoint = info.getEndpoint().replaceFirst("^unix://", "");
        return CsiPlugin.query(
                info.getName(),
                endpoint.isEmpty()
                        ? registrar
                        : new PluginSocket(Path.of(endpoint), context.eventLoops()));
    }

    private void install(SocketFile socket, CsiPlugin plugin) throws InterruptedException {
        if (plugin.info().getNodeId().isEmpty()) {
            throw new RegistrationException("driver " + plugin.name() + " reported no node ID");
        }
        publishing.lockInterruptibly();
        try {
            nodeInfo.requireNoCollision(plugin);
            var wanted = byName();
            wanted.put(plugin.name(), plugin);
            nodeInfo.publish(wanted.values(), _ -> true);
            seen.add(plugin.name());
            plugins.put(socket, plugin);
        } catch (ApiClientException e) {
            if (e.isForbidden() || e.isInvalid()) {
                throw new RegistrationException(
                        "cannot store the driver's node info: " + e.getMessage());
            }
            throw e;
        } finally {
            publishing.unlock();
        }
    }

    private static void notify(PluginSocket registrar, RegistrationStatus.Builder status)
            throws InterruptedException {
        var _ =
                registrar.call(
                        RegistrationGrpc::newBlockingStub,
                        REGISTRAR_TIMEOUT,
                        service -> service.notifyRegistrationStatus(status.build()));
    }

    /** Writes the entries for a new Node, and removes those of drivers that are gone. */
    private void publishForever() throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(500), RETRY_MAX);
        while (true) {
            publisher.await(Duration.ofMinutes(10));
            publishing.lockInterruptibly();
            try {
                boolean starting = !startGrace.passed();
                nodeInfo.publish(byName().values(), name -> starting && !seen.contains(name));
                backoff.reset();
                if (starting) {
                    publisher.signalAfter(startGrace.left());
                }
            } catch (ApiClientException | ApiUnreachableException e) {
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log("CSINode update failed, will retry");
                publisher.signalAfter(backoff.next());
            } finally {
                publishing.unlock();
            }
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
