package io.trireme.node.kubelet.plugin;

import io.netty.channel.EventLoopGroup;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration.InfoRequest;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration.PluginInfo;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration.RegistrationStatus;
import io.trireme.node.kubelet.plugin.v1.RegistrationGrpc;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

/** The registration of the plugins that have a socket in {@code plugins_registry}. */
public final class PluginRegistry implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PluginRegistry.class);
    private static final Duration SCAN_PERIOD = Duration.ofSeconds(1);
    private static final Duration REGISTRAR_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_MAX = Duration.ofSeconds(30);
    private static final int DEPTH_MAX = 3;

    /** One socket file. A registrar that restarts creates another at the same path. */
    private record SocketFile(Path path, Object inode, FileTime modified) {}

    private final Path directory;
    private final EventLoopGroup eventLoops;
    private final Tasks tasks = new Tasks();

    /** By plugin type. Complete before the start. */
    private final Map<String, PluginHandler> handlers = new HashMap<>();

    /** The sockets of the last scan, and their threads. */
    private final Map<SocketFile, Thread> sockets = new HashMap<>();

    public PluginRegistry(Path kubeletDirectory, EventLoopGroup eventLoops) {
        this.directory = kubeletDirectory.resolve("plugins_registry");
        this.eventLoops = eventLoops;
    }

    public void addHandler(String type, PluginHandler handler) {
        handlers.put(type, handler);
    }

    public void start() {
        tasks.start(
                "plugin-scan", () -> BackgroundLoop.repeat(this::poll, SCAN_PERIOD, new Wakeup()));
    }

    private Duration poll() throws IOException {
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

    private void serve(SocketFile socket) throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(250), RETRY_MAX);
        String lastError = "";
        while (true) {
            try {
                keepRegistered(socket);
            } catch (RuntimeException e) {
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

    /**
     * Blocks until the thread is interrupted. A registrar exits when it is notified of a failure,
     * so an API outage is not reported.
     */
    private void keepRegistered(SocketFile socket) throws InterruptedException {
        var registrar = new PluginSocket(socket.path(), eventLoops);
        PluginInfo info =
                registrar.call(
                        RegistrationGrpc::newBlockingStub,
                        REGISTRAR_TIMEOUT,
                        service -> service.getInfo(InfoRequest.getDefaultInstance()));
        Runnable deregister;
        try {
            deregister = register(socket, info);
        } catch (RegistrationException | PluginException e) {
            notify(registrar, RegistrationStatus.newBuilder().setError(e.getMessage()));
            throw e;
        }
        try {
            notify(registrar, RegistrationStatus.newBuilder().setPluginRegistered(true));
            log.atInfo()
                    .addKeyValue("type", info.getType())
                    .addKeyValue("plugin", info.getName())
                    .log("plugin registered");
            new CountDownLatch(1).await();
        } finally {
            deregister.run();
            log.atInfo().addKeyValue("plugin", info.getName()).log("plugin deregistered");
        }
    }

    private Runnable register(SocketFile socket, PluginInfo info) throws InterruptedException {
        PluginHandler handler = handlers.get(info.getType());
        if (handler == null) {
            throw new RegistrationException(
                    "no handler registered for plugin type: " + info.getType());
        }
        String endpoint = info.getEndpoint().replaceFirst("^unix://", "");
        Path path = endpoint.isEmpty() ? socket.path() : Path.of(endpoint);
        return handler.register(
                new PluginHandler.Plugin(
                        info.getName(),
                        info.getSupportedVersionsList(),
                        new PluginSocket(path, eventLoops),
                        socket.modified()));
    }

    private static void notify(PluginSocket registrar, RegistrationStatus.Builder status)
            throws InterruptedException {
        var _ =
                registrar.call(
                        RegistrationGrpc::newBlockingStub,
                        REGISTRAR_TIMEOUT,
                        service -> service.notifyRegistrationStatus(status.build()));
    }

    @Override
    public void close() {
        tasks.close();
    }
}
