package io.trireme.node.kubelet.dra;

import io.fabric8.kubernetes.api.model.ResourceHealth;
import io.grpc.Status;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The health that DRA drivers report (KEP-4680). A report counts until its timeout, or until its
 * driver disconnects.
 */
final class DraHealth {
    private static final Logger log = LoggerFactory.getLogger(DraHealth.class);
    private static final Duration RECONNECT_PAUSE = Duration.ofSeconds(5);

    /** A device that flaps must not flood the API server with status updates. */
    private static final Duration PUBLISH_PAUSE = Duration.ofSeconds(1);

    /** Further devices of a node are of unknown health. */
    private static final int DEVICES_MAX = 10_000;

    record Device(String driver, String pool, String name) {}

    record State(String health, String message) {
        static final State UNKNOWN = new State("Unknown", "");
    }

    record Report(DraDriver source, State state, Deadline expiry) {}

    private final Map<Device, Report> reports = new ConcurrentHashMap<>();
    private final Wakeup reported = new Wakeup();
    private volatile Map<Device, State> published = Map.of();

    /** Follows one instance of a driver, unless it lacks the service. */
    void watch(DraDriver driver) throws InterruptedException {
        while (true) {
            try {
                driver.watchHealth(this::put);
            } catch (PluginException e) {
                if (e.code() == Status.Code.UNIMPLEMENTED) {
                    return;
                }
                log.atDebug()
                        .addKeyValue("driver", driver.plugin().name())
                        .addKeyValue("reason", e.getMessage())
                        .log("device health stream ended");
            } finally {
                reports.values().removeIf(report -> report.source().equals(driver));
            }
            Thread.sleep(RECONNECT_PAUSE);
        }
    }

    private void put(Device device, Report report) {
        if (reports.size() < DEVICES_MAX || reports.containsKey(device)) {
            reports.put(device, report);
            reported.signal();
        }
    }

    /** Makes changes visible to {@link #of}, until it is interrupted. */
    void publish(Runnable changed) throws InterruptedException {
        while (true) {
            if (published.isEmpty()) {
                reported.await(Duration.ofHours(1));
            }
            reports.values().removeIf(report -> report.expiry().passed());
            var current = new HashMap<Device, State>();
            reports.forEach((device, report) -> current.put(device, report.state()));
            if (!current.equals(published)) {
                published = current;
                changed.run();
            }
            Thread.sleep(PUBLISH_PAUSE);
        }
    }

    ResourceHealth of(String driver, ClaimRecord.Prepared device) {
        State state =
                published.getOrDefault(
                        new Device(driver, device.pool(), device.name()), State.UNKNOWN);
        var health = new ResourceHealth();
        health.setResourceID(
                device.cdiIds().isEmpty()
                        ? String.join("/", driver, device.pool(), device.name())
                        : device.cdiIds().getFirst());
        health.setHealth(state.health());
        if (!state.message().isEmpty()) {
            health.setMessage(state.message());
        }
        return health;
    }
}
