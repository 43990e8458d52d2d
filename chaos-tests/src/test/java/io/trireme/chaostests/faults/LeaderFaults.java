package io.trireme.chaostests.faults;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.chaostests.controllers.FencedWrite;
import io.trireme.chaostests.controllers.ObjectHistory;
import io.trireme.chaostests.etcd.StoreWatch;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Takes the leader of the controllers away again and again while they work: killed, stopped and cut
 * off in turn, each time until another leads. Then judges all that was ever stored.
 */
final class LeaderFaults {
    private static final List<FaultKind> KINDS =
            List.of(FaultKind.KILL_ONE, FaultKind.STOP, FaultKind.CUT_OFF);
    private static final String CONTROLLERS = "kube-system/kube-controller-manager";
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration WORK_LIMIT = Duration.ofMinutes(10);

    /** So many objects change at most between the begin of work, a fault, and its end. */
    private static final int CHANGES_MAX = 60;

    private final FaultCluster servers;
    private final StoreWatch watch;
    private final String lease;
    private final List<FaultKind> kinds;
    private final ObjectHistory history = new ObjectHistory();

    LeaderFaults(FaultCluster servers, StoreWatch watch) {
        this(servers, watch, CONTROLLERS, KINDS);
    }

    /**
     * @param lease namespace and name of the Lease whose holder is lost
     * @param kinds the faults, used in turn
     */
    LeaderFaults(FaultCluster servers, StoreWatch watch, String lease, List<FaultKind> kinds) {
        this.lease = lease;
        this.kinds = kinds;
        this.servers = servers;
        this.watch = watch;
    }

    /** All that was told until now. */
    ObjectHistory history() {
        history.add(watch.next());
        return history;
    }

    private ObjectHistory wholeHistory() throws InterruptedException {
        watch.catchUp();
        return history();
    }

    /**
     * Does so many faults.
     *
     * @param seed of how far the work is at each
     * @throws AssertionError with all that the controllers did wrong
     */
    void during(String name, ControllerWork work, int faults, long seed)
            throws IOException, InterruptedException {
        System.out.printf("%s: -Dfaults.count=%d -Dfaults.seed=%d%n", name, faults, seed);
        int begin = wholeHistory().changes().size();
        try {
            loseLeaders(name, work, faults, new Random(seed));
        } catch (RuntimeException | AssertionError e) {
            judgeUnfinished(name, work, begin, e);
            throw e;
        }
        judge(name, work, begin);
    }

    private void loseLeaders(String name, ControllerWork work, int faults, Random random)
            throws IOException, InterruptedException {
        long terms = history.terms().count(lease);
        int round = 0;
        for (int i = 0; i < faults; i++) {
            if (round == 0 || work.done(wholeHistory())) {
                round++;
                work.begin(round);
            }
            awaitChanges(random);
            loseLeader(name, kinds.get(i % kinds.size()), random);
        }
        watch.catchUp();
        await("work").atMost(WORK_LIMIT).until(() -> work.done(history()));
        System.out.printf(
                "%s: %d faults in %d rounds, %d new leaders%n",
                name, faults, round, history.terms().count(lease) - terms);
    }

    /** What came to no end, perhaps on a crowded machine, tells what went wrong until then. */
    private void judgeUnfinished(String name, ControllerWork work, int begin, Throwable cause)
            throws IOException, InterruptedException {
        try {
            judge(name, work, begin);
        } catch (RuntimeException | AssertionError e) {
            cause.addSuppressed(e);
        }
    }

    private void awaitChanges(Random random) {
        int enough = history().changes().size() + random.nextInt(CHANGES_MAX);
        await("changes").atMost(LIMIT).until(() -> history().changes().size() >= enough);
    }

    private void loseLeader(String name, FaultKind kind, Random random)
            throws IOException, InterruptedException {
        var cluster = servers.cluster();
        String leader =
                await("a leader").atMost(LIMIT).until(this::leader, Optional::isPresent).get();
        var all = new ArrayList<>(List.of(leader));
        all.addAll(cluster.others(leader));
        var plan = new PlannedFault(kind, all, Duration.ZERO, Duration.ZERO, Duration.ZERO);
        var fault = Fault.of(plan, servers);
        long since = System.nanoTime();
        fault.begin().run();
        try {
            String next =
                    await("another leader")
                            .atMost(LIMIT)
                            .until(
                                    this::leader,
                                    now -> now.filter(one -> !one.equals(leader)).isPresent())
                            .get();
            System.out.printf(
                    "%s: %s: %s leads after %s%n",
                    name,
                    plan.words(),
                    next,
                    FaultScenario.seconds(Duration.ofNanos(System.nanoTime() - since)));
            awaitChanges(random);
        } finally {
            fault.end().run();
        }
        cluster.awaitReady(cluster.servers());
    }

    /** The server that holds the Lease; its name begins the holder's. */
    private Optional<String> leader() {
        return history().terms().holder(lease).map(holder -> holder.split("_", 2)[0]);
    }

    private void judge(String name, ControllerWork work, int begin)
            throws IOException, InterruptedException {
        var rules = work.rules();
        var changes = wholeHistory().changes();
        changes.subList(begin, changes.size()).stream()
                .filter(change -> work.concerns(change.id()))
                .forEach(rules::check);
        var writes = FencedWrite.read(servers.cluster().logs());
        assertFalse(writes.isEmpty(), "the servers' logs tell of no leader's write");
        var wrong = new ArrayList<>(rules.violations());
        wrong.addAll(history.terms().violations(writes));
        System.out.printf(
                "%s: %d changes and %d writes of leaders were judged%n",
                name, changes.size() - begin, writes.size());
        assertEquals(List.of(), wrong);
    }
}
