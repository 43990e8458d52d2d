package io.trireme.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.Names;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.plugin.PluginHandler;
import io.trireme.node.kubelet.plugin.RegistrationException;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;

/** The CSI drivers whose registrar has a socket in {@code plugins_registry}. */
public final class CsiPlugins implements PluginHandler, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CsiPlugins.class);
    private static final Duration NODE_POLL = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofSeconds(30);

    /** After a start, drivers get this long to register before their entries are removed. */
    private static final Duration START_GRACE = Duration.ofMinutes(1);

    private record Instance(CsiPlugin plugin, FileTime created) {}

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

    private final List<Instance> instances = new CopyOnWriteArrayList<>();

    /** The Node's UID at the last poll. */
    private String nodeUid = "";

    /**
     * @param registered called when a driver has registered; must not block
     */
    public CsiPlugins(NodeContext context, Informer<Node> node, Runnable registered) {
        this.context = context;
        this.node = node;
        this.registered = registered;
        this.nodeInfo = new CsiNodeInfo(context);
    }

    public void start() {
        tasks.start(
                "csi-node-poll", () -> BackgroundLoop.repeat(this::poll, NODE_POLL, new Wakeup()));
        tasks.start("csi-node", this::publishForever);
    }

    public Optional<CsiPlugin> find(String driver) {
        return Optional.ofNullable(byName().get(driver));
    }

    /** While a driver is replaced it can have two sockets; the newer one is used. */
    private Map<String, CsiPlugin> byName() {
        var byName = new TreeMap<String, CsiPlugin>();
        instances.stream()
                .sorted(Comparator.comparing(Instance::created))
                .forEach(instance -> byName.put(instance.plugin().name(), instance.plugin()));
        return byName;
    }

    private Duration poll() {
        String uid =
                node.find(ObjectKey.clusterScoped(context.nodeName()))
                        .map(found -> found.getMetadata().getUid())
                        .orElse("");
        if (!uid.equals(nodeUid)) {
            nodeUid = uid;
            publisher.signal();
        }
        return NODE_POLL;
    }

    @Override
    public Runnable register(Plugin found) throws InterruptedException {
        if (!Names.dns1123Subdomain(found.name().toLowerCase(Locale.ROOT)).isEmpty()) {
            throw new RegistrationException("invalid CSI driver name \"" + found.name() + "\"");
        }
        if (found.versions().stream().noneMatch(version -> version.matches("v?1\\..*"))) {
            throw new RegistrationException(
                    "none of the CSI versions %s of driver %s is 1.x"
                            .formatted(found.versions(), found.name()));
        }
        var instance = new Instance(CsiPlugin.query(found.name(), found.socket()), found.created());
        install(instance);
        registered.run();
        return () -> {
            instances.remove(instance);
            publisher.signal();
        };
    }

    private void install(Instance instance) throws InterruptedException {
        CsiPlugin plugin = instance.plugin();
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
            instances.add(instance);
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
