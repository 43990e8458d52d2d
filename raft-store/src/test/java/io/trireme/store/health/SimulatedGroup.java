package io.trireme.store.health;

import static java.util.Comparator.comparingLong;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/** Health models on one thread, with seeded timers, message delays and a log that keeps growing. */
final class SimulatedGroup {
    private static final long PROBE_LIMIT = 2_000;
    private static final long RETRANSMISSION = 200;

    private record Event(long at, long order, Runnable action) {}

    /** A member and its faults. */
    static final class Member {
        final String id;
        HealthModel model;
        final Set<String> probing = new TreeSet<>();
        HealthModel.Result result;
        long steppedAt;
        long committed;
        long applied;
        long diskStallFrom = Long.MAX_VALUE;
        long syncMillis = 1;
        double loss;
        boolean applyHangs;
        boolean commitHangs;
        boolean paused;
        boolean dead;
        boolean everYielded;

        Member(String id) {
            this.id = id;
            this.model = new HealthModel(id);
            this.result = new HealthModel.Result(Health.initial(id), Set.of());
        }

        Health health() {
            return result.health();
        }
    }

    final List<Member> members = new ArrayList<>();
    final SplittableRandom random;
    Member leader;
    boolean elects = true;
    long latencyMillis = 1;

    /** Whether the first member's calls to the second are lost. */
    BiPredicate<Member, Member> blocked = (_, _) -> false;

    /** Whether the first member's entries do not reach the second, although its probes do. */
    BiPredicate<Member, Member> entriesStall = (_, _) -> false;

    long now;

    private final Set<String> ids = new TreeSet<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(comparingLong(Event::at).thenComparingLong(Event::order));
    private long scheduled;

    /** A warm group of three or five members. */
    SimulatedGroup(long seed) {
        random = new SplittableRandom(seed);
        for (int i = seed % 3 == 0 ? 5 : 3; i > 0; i--) {
            var member = new Member("s" + i);
            members.add(member);
            ids.add(member.id);
            after(random.nextLong(HealthModel.STEP_MILLIS), () -> step(member));
        }
        leader = members.getFirst();
        run(31_000 + random.nextLong(1_000));
    }

    Member any() {
        return members.get(random.nextInt(members.size()));
    }

    List<Member> others(Member member) {
        return members.stream().filter(other -> !other.equals(member)).toList();
    }

    void after(long millis, Runnable action) {
        events.add(new Event(now + millis, scheduled++, action));
    }

    void run(long millis) {
        within(millis, () -> false);
    }

    /** Runs until the condition holds, and returns whether it did in time. */
    boolean within(long millis, BooleanSupplier condition) {
        long end = now + millis;
        while (events.element().at() <= end) {
            Event event = events.remove();
            now = event.at();
            event.action().run();
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        now = end;
        return false;
    }

    private void step(Member member) {
        after(HealthModel.STEP_MILLIS + random.nextLong(10), () -> step(member));
        if (member.paused || member.dead) {
            return;
        }
        boolean follows =
                !member.equals(leader)
                        && !leader.paused
                        && !leader.dead
                        && !blocked.test(leader, member);
        if ((follows && !entriesStall.test(leader, member))
                || (member.equals(leader) && !member.commitHangs)) {
            member.committed = follows ? leader.committed : now;
        }
        member.applied = member.applyHangs ? member.applied : member.committed;
        var delays =
                Map.of(
                        Signal.DISK_STALL,
                        Math.max(0, now - member.diskStallFrom),
                        Signal.DISK_LATENCY,
                        member.syncMillis);
        var seen =
                new Observation(
                        ids,
                        ids,
                        Optional.of(leader.id),
                        follows,
                        now,
                        member.committed,
                        member.applied,
                        delays);
        member.result = member.model.step(seen, now - member.steppedAt);
        member.steppedAt = now;
        member.everYielded |= member.health().shouldYield();
        if (elects && member.result.excluded().contains(leader.id)) {
            leader = member;
        }
        others(member).forEach(peer -> probe(member, peer));
    }

    private void probe(Member from, Member to) {
        if (!from.probing.add(to.id)) {
            return;
        }
        from.model.probeSent(to.id);
        long there = delay(from, to);
        long back = delay(from, to);
        if (to.dead || to.paused || blocked.test(from, to) || there + back > PROBE_LIMIT) {
            after(
                    to.dead ? there : PROBE_LIMIT,
                    () -> {
                        from.model.probeFailed(to.id, to.dead);
                        from.probing.remove(to.id);
                    });
            return;
        }
        var request = from.model.reports();
        after(
                there,
                () -> {
                    to.model.received(from.id, request);
                    var response = to.model.reports();
                    after(
                            back,
                            () -> {
                                from.model.probeSucceeded(to.id, there + back);
                                from.model.received(to.id, response);
                                from.probing.remove(to.id);
                            });
                });
    }

    private long delay(Member from, Member to) {
        long millis = latencyMillis + random.nextLong(5);
        for (long wait = RETRANSMISSION; random.nextDouble() < from.loss + to.loss; wait *= 2) {
            millis += wait;
        }
        return millis;
    }
}
