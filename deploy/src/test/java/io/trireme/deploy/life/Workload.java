package io.trireme.deploy.life;

import com.google.common.collect.Maps;

import io.trireme.apiserver.registry.cache.StorePages;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.plan.Round;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * A client that writes ConfigMaps and Secrets through any server, and the reads that the checker
 * compares them with.
 */
public final class Workload implements Feature {
    private static final List<String> KINDS = List.of("ConfigMap", "Secret");

    private final World world;
    private final Map<String, Long> revisions = new TreeMap<>();

    /** Whether each write has ended, which can be long after its client gave up. */
    private final List<BooleanSupplier> ended = new ArrayList<>();

    private int count;
    private int inFlight;
    private int period;

    Workload(World world) {
        this.world = world;
    }

    /** Writes ever more slowly, so that a long wait adds little data. */
    @Override
    public void begin(Round round) {
        int own = ++period;
        SimulatedProcess.current()
                .spawn(() -> {
                    for (long millis = 200; period == own; millis += millis / 2) {
                        SimulatedProcess.current().spawn(this::write);
                        Thread.sleep(millis);
                    }
                });
    }

    void end() throws InterruptedException {
        period++;
        world.scheduler().sleep(Duration.ofMillis(1));
        world.scheduler().park(Scheduler.FOREVER, () -> inFlight == 0);
        world.scheduler()
                .await(
                        Duration.ofMinutes(1),
                        () -> ended.stream().allMatch(BooleanSupplier::getAsBoolean));
        ended.clear();
    }

    /** Tries one write, and returns whether it was acknowledged. */
    public boolean write() {
        List<ServerProcess> servers = world.servers();
        if (servers.isEmpty()) {
            return false;
        }
        servers.stream()
                .filter(ServerProcess::leads)
                .forEach(one ->
                        world.observe(
                                new Observation.Leader(
                                        world.now(),
                                        "store",
                                        one.store().status().term(),
                                        one.name())));
        ServerProcess server = world.pick(servers);
        String kind = world.pick(KINDS);
        String key = prefix(kind) + "w" + ++count;
        String value =
                "{\"kind\":\"%s\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"w%d\",\"namespace\":\"life\"}}"
                        .formatted(kind, count);
        Duration sent = world.now();
        inFlight++;
        var result =
                server.process()
                        .submit(() ->
                                server.encryption()
                                        .store()
                                        .commit(
                                                Transaction.put(
                                                        Bytes.utf8(key), Bytes.utf8(value))));
        BooleanSupplier hasEnded = () -> result.isDone() || !server.process().isAlive();
        ended.add(hasEnded);
        world.scheduler().park(AdminClient.TIMEOUT, hasEnded);
        inFlight--;
        boolean acknowledged =
                result.state() == Future.State.SUCCESS && result.resultNow().succeeded();
        if (acknowledged) {
            revisions.put(key, result.resultNow().revision().value());
            world.observe(new Observation.Write(key, value, sent, world.now()));
        }
        return acknowledged;
    }

    /** The keys of the acknowledged writes above a revision. */
    public Set<String> keysAfter(long revision) {
        return Maps.filterValues(revisions, own -> own > revision).keySet();
    }

    private static String prefix(String kind) {
        return "/registry/core/" + kind.toLowerCase(Locale.ROOT) + "s/life/";
    }

    /** The workload's keys and values in a store that decrypts. */
    public static Map<String, String> read(Store store) {
        return values(entries(store));
    }

    public static List<KeyValue> entries(Store store) {
        var entries = new ArrayList<KeyValue>();
        for (String kind : KINDS) {
            StorePages.forEach(store, KeyRange.prefix(Bytes.utf8(prefix(kind))), entries::add);
        }
        return entries;
    }

    public static Map<String, String> values(List<KeyValue> entries) {
        var state = new TreeMap<String, String>();
        entries.forEach(entry -> state.put(entry.key().toUtf8(), entry.value().toUtf8()));
        return state;
    }

    @Override
    public void observe() throws IOException, InterruptedException {
        if (!Wait.upTo(Duration.ofMinutes(1)).reaches(this::write)) {
            world.observe(new Observation.Unrecovered("the cluster takes no write"));
        }
        Duration at = world.now();
        var states = new TreeMap<String, Map<String, String>>();
        for (ServerProcess server : world.readyServers()) {
            states.put(
                    server.name(),
                    Wait.upTo(Duration.ofMinutes(1))
                            .retry(
                                    () -> read(server.encryption().store()),
                                    StoreException.class::isInstance));
        }
        world.observe(new Observation.ServerStates(at, states));
    }
}
