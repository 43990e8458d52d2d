package io.trireme.node.offline;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.informer.SharedInformers;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.AgentWatch;
import io.trireme.node.linux.BootId;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** The saved state of one agent: the decision to start from it, and the threads that keep it. */
public final class OfflineStart implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OfflineStart.class);

    /** The next attempt then begins beside the silent one, whose late response still counts. */
    private static final Duration ATTEMPT_WAIT = Duration.ofSeconds(5);

    /**
     * After a longer downtime, the saved pods have probably been deleted or replaced. Time without
     * a server does not count: the pods ran all along, and a reboot only continues them.
     */
    private static final Duration DOWNTIME_MAX = Duration.ofDays(3);

    private static final Duration USE_RECORD_PERIOD = Duration.ofMinutes(10);

    /**
     * @param serverWait how long a rebooted node looks for a server before it uses the saved state
     * @param probeInterval between two such attempts
     * @param settle from a change to its save, so that related changes share one
     * @param pauseMin between two saves
     */
    record Timing(Duration serverWait, Duration probeInterval, Duration settle, Duration pauseMin) {
        static final Timing DEFAULT =
                new Timing(
                        Duration.ofSeconds(20),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(30));
    }

    /**
     * @param boot differs after each reboot
     */
    record Settings(
            Path directory,
            SavedStateMode mode,
            String nodeName,
            String boot,
            InstantSource clock,
            Timing timing) {}

    private final Settings settings;
    private final ApiClient servers;
    private final StateFiles files;
    private final ServerContact contact = new ServerContact();
    private final Tasks tasks = new Tasks();
    private volatile Supplier<List<Pod>> runningPods = List::of;
    private volatile Optional<PodSaver> podSaver = Optional.empty();

    private OfflineStart(Settings settings, ApiClient servers) {
        this.settings = settings;
        this.servers = servers;
        this.files = new StateFiles(settings.directory());
    }

    /** Returns at once. It first removes the files that the mode does not allow. */
    public static OfflineStart open(
            Path directory,
            SavedStateMode mode,
            String nodeName,
            InstantSource clock,
            ApiClient servers)
            throws IOException {
        return open(
                new Settings(directory, mode, nodeName, BootId.read(), clock, Timing.DEFAULT),
                servers);
    }

    static OfflineStart open(Settings settings, ApiClient servers) throws IOException {
        var start = new OfflineStart(settings, servers);
        if (start.hasUsableState()) {
            start.tasks.start("server-search", start::searchForServer);
        } else {
            start.contact.goOnline();
        }
        return start;
    }

    /** After a contact in this boot, containers and rules may be newer than the files. */
    private boolean hasUsableState() {
        try {
            switch (settings.mode()) {
                case NONE -> files.retain(_ -> true, Set.of());
                case NO_SECRETS -> files.retain(StateKey.CONFIDENTIAL::contains, Set.of());
                case ALL -> {}
            }
            if (files.isEmpty() || files.hadContactIn(settings.boot())) {
                return false;
            }
            Instant oldest = settings.clock().instant().minus(DOWNTIME_MAX);
            Optional<Instant> expired = files.findLastUse().filter(oldest::isAfter);
            if (expired.isPresent()) {
                log.atWarn()
                        .addKeyValue("lastUse", expired.get())
                        .log("the saved state has expired; pods wait for an API server");
                files.retain(_ -> true, Set.of());
            }
            return expired.isEmpty();
        } catch (IOException e) {
            log.atError().setCause(e).log("cannot open the saved state; ignoring it");
            return false;
        }
    }

    /** Reads wait for the decision, so the search must not end without one. */
    private void searchForServer() throws InterruptedException {
        try {
            awaitServer();
            if (contact.isOffline()) {
                log.atInfo().log("an API server responds; replacing the saved state");
            }
            recordContact();
        } catch (IOException e) {
            log.atError().setCause(e).log("cannot update the saved state");
        } finally {
            contact.goOnline();
        }
    }

    /**
     * A failure counts only if the one before it came after the wait. An attempt can outlast the
     * wait, and it also fails when the balancer leaves a silent server for one that is ready.
     */
    private void awaitServer() throws InterruptedException {
        var patience = Deadline.in(settings.timing().serverWait());
        var responded = new AtomicBoolean();
        boolean overdue = false;
        try (var attempts = new Tasks()) {
            while (true) {
                var _ =
                        attempts.start(
                                        "server-probe",
                                        () -> responded.compareAndSet(false, serverResponds()))
                                .join(ATTEMPT_WAIT);
                if (responded.get()) {
                    return;
                }
                if (overdue && !contact.isOffline()) {
                    log.atWarn()
                            .addKeyValue("directory", settings.directory())
                            .log("no API server since the reboot; starting from the saved state");
                    contact.goOffline();
                }
                overdue = patience.passed();
                Thread.sleep(settings.timing().probeInterval());
            }
        }
    }

    /**
     * The read needs a quorum. A refusal counts, since a revoked node must start nothing. A 429
     * does not: requests also pile up at a server that has no quorum.
     */
    private boolean serverResponds() throws InterruptedException {
        try {
            int status = servers.call(ApiCall.get("/api/v1/nodes/" + settings.nodeName())).status();
            return status < 500 && status != 429;
        } catch (ApiUnreachableException e) {
            log.atDebug().addKeyValue("reason", e.getMessage()).log("no API server yet");
            return false;
        }
    }

    /** Without the record, a restarted agent would take this boot for a new one. */
    private void recordContact() throws IOException {
        try {
            files.recordContactIn(settings.boot());
        } catch (IOException e) {
            files.retain(_ -> true, Set.of());
            throw e;
        }
    }

    /** The client for the agent's parts. */
    public ApiClient client() {
        var restored =
                new RestoredState(files, settings.nodeName(), contact, () -> runningPods.get());
        return servers.through(next ->
                new OfflineTransport(
                        next,
                        settings.nodeName(),
                        contact,
                        restored,
                        key -> podSaver.ifPresent(saver -> saver.objectChanged(key))));
    }

    /**
     * Begins to save. Call it once all parts have requested their informers.
     *
     * @param kubeletPods the pods with their latest status; empty if the agent runs no kubelet
     */
    public void follow(SharedInformers informers, Optional<Supplier<List<Pod>>> kubeletPods) {
        if (settings.mode() == SavedStateMode.NONE) {
            return;
        }
        var wakeup = new Wakeup();
        if (kubeletPods.isPresent()) {
            runningPods = kubeletPods.get();
            var pods = AgentWatch.OWN_PODS.informer(informers, settings.nodeName());
            boolean secrets = settings.mode() == SavedStateMode.ALL;
            podSaver = Optional.of(new PodSaver(files, servers, pods, secrets, wakeup));
            podSaver.get().follow();
        }
        var saver = new StateSaver(files, settings, wakeup, podSaver);
        saver.follow(informers);
        tasks.start("state-saver", saver::run);
        tasks.start(
                "state-use",
                () -> BackgroundLoop.repeat(this::recordUse, USE_RECORD_PERIOD, new Wakeup()));
    }

    private Duration recordUse() throws IOException {
        files.recordUse(settings.clock().instant());
        return USE_RECORD_PERIOD;
    }

    @Override
    public void close() {
        tasks.close();
    }
}
