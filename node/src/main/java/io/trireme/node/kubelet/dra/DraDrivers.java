package io.trireme.node.kubelet.dra;

import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.trireme.api.names.Names;
import io.trireme.api.text.GoText;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.PluginHandler;
import io.trireme.node.kubelet.plugin.PluginRegistry;
import io.trireme.node.kubelet.plugin.RegistrationException;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The registered DRA drivers. The ResourceSlices of a driver that is gone are deleted, so that the
 * scheduler stops sending its pods here.
 */
public final class DraDrivers implements AutoCloseable {
    private static final int CHECKS_PER_WIPE_DELAY = 6;

    private final NodeContext context;
    private final Duration timeout;
    private final Duration wipeDelay;
    private final Runnable changed;
    private final DraHealth health = new DraHealth();
    private final Tasks tasks = new Tasks();
    private final List<PluginHandler.Plugin> instances = new CopyOnWriteArrayList<>();

    /** By driver. Each check that finds the driver listening postpones its entry. */
    private final Map<String, Deadline> wipes = new ConcurrentHashMap<>();

    /** A driver can also go while the agent is down. Belongs to the wiping thread. */
    private boolean wipedSinceStart;

    /**
     * @param timeout of each call to a driver
     * @param wipeDelay the time that a driver gets for a restart
     * @param changed called when a driver registers or a device's health changes; must not block
     */
    public DraDrivers(NodeContext context, Duration timeout, Duration wipeDelay, Runnable changed) {
        this.context = context;
        this.timeout = timeout;
        this.wipeDelay = wipeDelay;
        this.changed = changed;
    }

    public void start(PluginRegistry registry) {
        registry.addHandler("DRAPlugin", this::register);
        tasks.start("dra-health", () -> health.publish(changed));
        var startGrace = Deadline.in(wipeDelay);
        tasks.start(
                "resource-slices",
                () ->
                        BackgroundLoop.repeat(
                                () -> wipeSlices(startGrace), checkPeriod(), new Wakeup()));
    }

    private Runnable register(PluginHandler.Plugin plugin) {
        if (!Names.dns1123Subdomain(plugin.name().toLowerCase(Locale.ROOT)).isEmpty()) {
            throw new RegistrationException(
                    "invalid DRA driver name " + GoText.quoted(plugin.name()));
        }
        if (Collections.disjoint(plugin.versions(), List.of(DraDriver.V1, DraDriver.V1BETA1))) {
            throw new RegistrationException(
                    "none of the services %s is %s or %s"
                            .formatted(plugin.versions(), DraDriver.V1, DraDriver.V1BETA1));
        }
        instances.add(plugin);
        wipes.put(plugin.name(), Deadline.in(wipeDelay));
        Thread watch =
                tasks.start(
                        "dra-health-" + plugin.name(),
                        () -> health.watch(new DraDriver(plugin, timeout)));
        changed.run();
        return () -> {
            instances.remove(plugin);
            watch.interrupt();
        };
    }

    DraHealth health() {
        return health;
    }

    /** During a rolling update a driver has two instances; the newer one is used. */
    DraDriver require(String name) {
        return instances.stream()
                .filter(plugin -> plugin.name().equals(name) && plugin.socket().isListening())
                .max(Comparator.comparing(PluginHandler.Plugin::created))
                .map(plugin -> new DraDriver(plugin, timeout))
                .orElseThrow(() -> new DeviceException("the driver is not registered"));
    }

    private Duration wipeSlices(Deadline startGrace) throws InterruptedException {
        for (var plugin : instances) {
            if (plugin.socket().isListening()) {
                wipes.put(plugin.name(), Deadline.in(wipeDelay));
            }
        }
        if (!wipedSinceStart && startGrace.passed()) {
            deleteSlices(wipes.keySet().stream().map(driver -> "spec.driver!=" + driver));
            wipedSinceStart = true;
        }
        for (var wipe : new TreeMap<>(wipes).entrySet()) {
            if (wipe.getValue().passed()) {
                deleteSlices(Stream.of("spec.driver=" + wipe.getKey()));
                wipes.remove(wipe.getKey(), wipe.getValue());
            }
        }
        return checkPeriod();
    }

    private Duration checkPeriod() {
        return wipeDelay.dividedBy(CHECKS_PER_WIPE_DELAY);
    }

    private void deleteSlices(Stream<String> requirements) throws InterruptedException {
        String selector =
                Stream.concat(Stream.of("spec.nodeName=" + context.nodeName()), requirements)
                        .collect(Collectors.joining(","));
        context.client()
                .resource(ResourceSlice.class)
                .deleteCollection("", new ListOptions("", selector, 0, ""), DeleteOptions.DEFAULT);
    }

    @Override
    public void close() {
        tasks.close();
    }
}
