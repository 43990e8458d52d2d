package io.trireme.operations.upgrade;

import io.trireme.apiserver.ObjectReader;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.ClusterState;
import io.trireme.operations.Operation;
import io.trireme.operations.OperationKind;
import io.trireme.operations.Operations;
import io.trireme.operations.Plan;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation.Put;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** The operation for a worker that has returned, which the Raft leader starts by itself. */
record CatchUp(Store store, ObjectReader objects, Path data) implements OperationKind {
    private static final Logger log = LoggerFactory.getLogger(CatchUp.class);
    private static final Bytes KEY = Bytes.utf8("/trireme/upgrade/stragglers");
    private static final String WORKER = "worker";
    private static final String USER = "system:trireme:operations";
    private static final int WARNINGS_MAX = 5;

    @Override
    public String name() {
        return UpgradePlan.CATCH_UP;
    }

    @Override
    public Plan plan(Map<String, String> parameters, ClusterState cluster) throws IOException {
        String name = parameters.getOrDefault(WORKER, "");
        Stragglers stragglers = read();
        var worker =
                cluster.findMachine(name)
                        .filter(one -> !one.server() && stragglers.waiting().contains(name))
                        .orElseThrow(() -> new RejectedException(name + " has missed no upgrade"));
        if (stragglers.ahead().contains(name)) {
            return UpgradePlan.ofRollback(worker);
        }
        Upgrade upgrade = stragglers.upgrade().orElseThrow();
        MachineFacts own = MachineFacts.read(data);
        if (!own.build().isEmpty() && !upgrade.isInstalledOn(own)) {
            throw new RejectedException("the servers have since changed to another build");
        }
        var facts = new TreeMap<String, MachineFacts>();
        findFacts(name).ifPresent(one -> facts.put(name, one));
        return new UpgradePlan(upgrade, facts).ofWorker(worker);
    }

    @Override
    public void recordEnd(Operation ended) {
        while (true) {
            Optional<KeyValue> stored = find(Consistency.LINEARIZABLE);
            if (replace(stored, decode(stored).after(ended))) {
                return;
            }
        }
    }

    /** Runs on the Raft leader. A write that loses against another leader's is made again later. */
    void observe(Operations operations, ClusterState cluster, Optional<Operation> last)
            throws IOException, InterruptedException {
        if (last.isEmpty() || last.get().active()) {
            return;
        }
        Optional<KeyValue> stored = find(Consistency.SERIALIZABLE);
        Stragglers before = decode(stored);
        Stragglers next = before.after(last.get());
        var _ =
                replace(
                        stored,
                        next.equals(before) ? startNext(operations, cluster, before) : next);
    }

    /** Returns false if another server has written first. */
    private boolean replace(Optional<KeyValue> stored, Stragglers next) {
        if (next.equals(decode(stored))) {
            return true;
        }
        Revision read = stored.map(KeyValue::modified).orElse(Revision.ZERO);
        var put = new Put(KEY, Bytes.utf8(JsonMapper.shared().writeValueAsString(next)));
        return store.commitOverQuota(
                        new Transaction(
                                List.of(new Compare.ModRevision(KEY, read)),
                                List.of(put),
                                List.of()))
                .succeeded();
    }

    private Stragglers startNext(Operations operations, ClusterState cluster, Stragglers now)
            throws IOException, InterruptedException {
        for (String name : now.waiting()) {
            Optional<ClusterState.Machine> worker = cluster.findMachine(name);
            if (worker.isEmpty()) {
                return now.without(name);
            }
            if (!worker.get().ready()) {
                continue;
            }
            var parameters = Map.of(WORKER, name);
            Plan plan;
            try {
                plan = plan(parameters, cluster);
            } catch (RejectedException | ConfigException e) {
                log.atWarn()
                        .addKeyValue("worker", name)
                        .addKeyValue("reason", e.getMessage())
                        .log("worker cannot catch up with the upgrade");
                return now.failing(name, e.getMessage());
            }
            if (plan.steps().isEmpty()) {
                return now.without(name);
            }
            operations.submit(
                    new Operations.Submission(
                            UUID.randomUUID().toString(),
                            new Operations.Request(name(), parameters, false),
                            plan.digest()),
                    USER);
            break;
        }
        return now;
    }

    /** The packages that workers still wait for. */
    List<String> awaitedPackages() {
        Stragglers now = read();
        return now.upgrade()
                .filter(_ -> !now.behind().isEmpty())
                .map(Upgrade::digests)
                .orElse(List.of());
    }

    /** A warning ends once the worker is gone, or has been upgraded by hand. */
    List<String> warnings() {
        Stragglers now = read();
        Predicate<MachineFacts> upgraded =
                facts -> now.upgrade().filter(one -> one.isInstalledOn(facts)).isPresent();
        return now.failed().entrySet().stream()
                .filter(one -> findFacts(one.getKey()).filter(upgraded.negate()).isPresent())
                .limit(WARNINGS_MAX)
                .map(one ->
                        "%s has missed an upgrade and did not catch up (%s)"
                                .formatted(one.getKey(), one.getValue()))
                .toList();
    }

    private Optional<MachineFacts> findFacts(String worker) {
        return objects.find(UpgradeKind.NODES, "", worker).flatMap(MachineFacts::find);
    }

    private Stragglers read() {
        return decode(find(Consistency.SERIALIZABLE));
    }

    private Optional<KeyValue> find(Consistency consistency) {
        var found = (RangeOutcome.Found) store.range(RangeRequest.of(KEY).with(consistency));
        return found.entries().stream().findFirst();
    }

    private static Stragglers decode(Optional<KeyValue> stored) {
        return stored.map(
                        one -> JsonMapper.shared().readValue(one.value().array(), Stragglers.class))
                .orElse(Stragglers.NONE);
    }
}
