package io.trireme.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.Fence;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * Candidates on one event queue in virtual time, with clocks that run differently, calls that are
 * slow, lost before or after they took effect, watches that tell late or nothing, someone else who
 * changes the Lease, processes that stand still, die, resign, or are wrongly taken for dead; and in
 * every second run one whose work never starts. Whatever happens: a write is accepted only from the
 * holder of the lease, so never from two leaders; each term has the fence's own token; and a
 * candidate that does not stand still and is not taken for dead has stopped before another leads.
 * At the end all is well and somebody leads. One seed again: {@code -Dsim.seed=…}.
 */
class ElectionSimulationTest {
    private static final long MILLISECOND = 1_000_000;
    private static final int CANDIDATES = 3;
    private static final long FAULTS_END = 120_000 * MILLISECOND;
    private static final long END = 150_000 * MILLISECOND;

    @Test
    void noScheduleLetsTwoLeadersWrite() {
        long only = Long.getLong("sim.seed", -1);
        int terms = 0;
        for (long seed = only < 0 ? 0 : only; seed <= (only < 0 ? 150 : only); seed++) {
            terms += new Simulation(seed).run();
        }
        assertTrue(only >= 0 || terms > 300, "the faults should change leaders often: " + terms);
    }

    @Test
    void sameSeedGivesTheSameCourse() {
        var first = new Simulation(7);
        first.run();
        var second = new Simulation(7);
        second.run();
        assertEquals(first.trace, second.trace);
    }

    private record Event(long at, long order, Runnable action) {}

    private static final class Simulation {
        private final long seed;
        private final Random random;
        private final PriorityQueue<Event> events =
                new PriorityQueue<>((a, b) ->
                        a.at() != b.at()
                                ? Long.compare(a.at(), b.at())
                                : Long.compare(a.order(), b.order()));
        private final List<Candidate> candidates = new ArrayList<>();
        private final List<String> trace = new ArrayList<>();
        private long now;
        private long order;
        private int suffixes;
        private int terms;

        private final SimulatedServer server;

        Simulation(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.server = new SimulatedServer(seed);
        }

        int run() {
            for (int i = 0; i < CANDIDATES; i++) {
                var candidate = new Candidate("s" + i, i == 0 && seed % 2 == 0);
                candidates.add(candidate);
                at(0, candidate::begin);
            }
            at(0, this::annotate);
            while (!events.isEmpty() && events.peek().at() <= END) {
                var event = events.poll();
                now = event.at();
                event.action().run();
            }
            long leading = candidates.stream().filter(one -> one.fence.isPresent()).count();
            assertEquals(1, leading, "leaders at the end, seed " + seed);
            return terms;
        }

        void at(long delay, Runnable action) {
            events.add(new Event(now + delay, order++, action));
        }

        private void annotate() {
            if (faulty()) {
                server.annotate();
                candidates.forEach(Candidate::hearOfLease);
                at(random.nextLong(2_000 * MILLISECOND), this::annotate);
            }
        }

        boolean faulty() {
            return now < FAULTS_END;
        }

        long delay() {
            if (faulty() && random.nextInt(20) == 0) {
                return random.nextLong(10_000 * MILLISECOND);
            }
            return random.nextLong(30 * MILLISECOND);
        }

        boolean lost() {
            return faulty() && random.nextInt(10) == 0;
        }

        private final class Candidate {
            private final String name;

            /** What it would do as a leader fails at once, each time. */
            private final boolean broken;

            /** Local clocks start anywhere and drift by up to one part in a hundred. */
            private final long clockOffset = random.nextLong(1_000_000 * MILLISECOND);

            private final double clockRate = 0.99 + random.nextDouble() * 0.02;
            private LeaseElection election;
            private Optional<Fence> fence = Optional.empty();
            private int life;
            private long standsStillUntil;
            private int cacheAt;

            /** Set while it leads and has not stood still: it must have stopped in time. */
            private boolean punctual;

            /** The identity by which the others were told that this one is dead. */
            private String suspect = "";

            /** Counts waits, so that each ends once: in time, or by something to tell. */
            private int waits;

            private boolean waiting;

            private final List<Runnable> untold = new ArrayList<>();

            Candidate(String name, boolean broken) {
                this.name = name;
                this.broken = broken;
            }

            long clock() {
                return clockOffset + (long) (now * clockRate);
            }

            void begin() {
                election =
                        new LeaseElection(
                                ElectionConfig.of("kube-system", "l", name),
                                () -> "t" + suffixes++,
                                clock());
                step(life);
            }

            /** A watch tells of the present state after a while, if at all. */
            void hearOfLease() {
                if (!lost()) {
                    at(delay(), () -> tell(() -> election.seen(cached(), clock())));
                }
            }

            /** The others hear that this one is gone or silent, rightly or not. */
            private void takenForDead() {
                String identity = election.observed().holder();
                suspect = identity;
                for (var other : candidates) {
                    if (other != this && Leadership.holderName(identity).equals(name)) {
                        long delay = random.nextLong(200 * MILLISECOND);
                        Runnable report =
                                random.nextBoolean()
                                        ? () -> other.election.ended(identity, other.clock())
                                        : () -> other.election.silent(identity, other.clock());
                        at(delay, () -> other.tell(report));
                    }
                }
            }

            /** As the shell does: at once while the election waits, else before its next step. */
            private void tell(Runnable notice) {
                untold.add(notice);
                if (waiting && standsStillUntil <= now) {
                    waiting = false;
                    step(life);
                }
            }

            private void await(long until, int ofLife) {
                waiting = true;
                int wait = ++waits;
                at(
                        real(until - clock()),
                        () -> {
                            if (ofLife == life && waiting && wait == waits) {
                                waiting = false;
                                step(ofLife);
                            }
                        });
            }

            void step(int ofLife) {
                if (ofLife != life) {
                    return;
                }
                if (standsStillUntil > now) {
                    at(standsStillUntil - now, () -> step(ofLife));
                    return;
                }
                if (faulty() && random.nextInt(60) == 0) {
                    fault(ofLife);
                    return;
                }
                untold.forEach(Runnable::run);
                untold.clear();
                election.holdBack(Duration.ofMillis(random.nextInt(3) * 200L));
                var wall = Instant.EPOCH.plusNanos(random.nextLong(1_000_000_000_000L));
                switch (election.next(clock(), wall)) {
                    case ElectionStep.Wait(var until) -> await(until, ofLife);
                    case ElectionStep.Read read -> read(read, ofLife);
                    case ElectionStep.Write write -> write(write, ofLife);
                    case ElectionStep.Start(var begun) -> start(begun, ofLife);
                    case ElectionStep.Stop() -> {
                        trace.add(now + " " + name + " stops");
                        fence = Optional.empty();
                        at(0, () -> step(ofLife));
                    }
                    case ElectionStep.Done() -> throw new AssertionError("never closed");
                }
            }

            private long real(long local) {
                return Math.max(0, (long) Math.ceil(local / clockRate));
            }

            private void fault(int ofLife) {
                switch (random.nextInt(5)) {
                    case 0, 1 -> {
                        trace.add(now + " " + name + " stands still");
                        standsStillUntil = now + random.nextLong(12_000 * MILLISECOND);
                        punctual = false;
                        at(standsStillUntil - now, () -> step(ofLife));
                    }
                    case 2, 3 -> {
                        trace.add(now + " " + name + " dies");
                        takenForDead();
                        life++;
                        waiting = false;
                        untold.clear();
                        fence = Optional.empty();
                        at(random.nextLong(3_000 * MILLISECOND), this::begin);
                    }
                    default -> {
                        if (random.nextBoolean()) {
                            trace.add(now + " " + name + " is taken for dead");
                            punctual = false;
                            takenForDead();
                        } else {
                            trace.add(now + " " + name + " resigns");
                            election.resign();
                        }
                        at(0, () -> step(ofLife));
                    }
                }
            }

            private void start(Fence begun, int ofLife) {
                trace.add(now + " " + name + " leads " + begun.token());
                terms++;
                server.requireTokenOf(election.observed().holder(), begun);
                for (var other : candidates) {
                    assertTrue(
                            other == this || other.fence.isEmpty() || !other.punctual,
                            "two leaders, neither stood still, seed " + seed);
                }
                fence = Optional.of(begun);
                punctual = !election.observed().holder().equals(suspect);
                if (broken) {
                    election.resign();
                }
                work(ofLife, begun);
                at(0, () -> step(ofLife));
            }

            /** The leader's writes go on while it believes to lead, and may arrive late. */
            private void work(int ofLife, Fence term) {
                if (ofLife != life || !fence.equals(Optional.of(term))) {
                    return;
                }
                at(delay(), () -> server.fencedWrite(name, term));
                at(100 * MILLISECOND, () -> work(ofLife, term));
            }

            private void read(ElectionStep.Read read, int ofLife) {
                var answered = new boolean[1];
                if (!lost()) {
                    at(
                            delay(),
                            () -> {
                                var seen = read.fresh() ? server.lease() : cached();
                                at(
                                        delay(),
                                        () ->
                                                once(
                                                        answered,
                                                        ofLife,
                                                        () -> election.read(seen, clock())));
                            });
                }
                giveUp(read.giveUpAt(), answered, ofLife);
            }

            /** What this candidate's server has heard of the Lease so far; never goes back. */
            private Optional<Lease> cached() {
                int states = server.history().size();
                cacheAt = faulty() ? random.nextInt(cacheAt, states) : states - 1;
                return server.history().get(cacheAt);
            }

            private void write(ElectionStep.Write write, int ofLife) {
                var answered = new boolean[1];
                long sentAt = clock();
                if (!lost()) {
                    at(
                            delay(),
                            () -> {
                                var stored = server.write(write);
                                stored.ifPresent(_ -> candidates.forEach(Candidate::hearOfLease));
                                if (lost()) {
                                    return; // Done, but the answer never comes.
                                }
                                at(
                                        delay(),
                                        () -> once(answered, ofLife, () -> answer(stored, sentAt)));
                            });
                }
                giveUp(write.giveUpAt(), answered, ofLife);
            }

            private void answer(Optional<Lease> stored, long sentAt) {
                stored.ifPresentOrElse(
                        one -> election.written(one, sentAt, clock()),
                        () -> election.refused(clock()));
            }

            private void giveUp(long giveUpAt, boolean[] answered, int ofLife) {
                at(
                        real(giveUpAt - clock()),
                        () -> once(answered, ofLife, () -> election.failed(clock())));
            }

            /** The first of answer and giving up counts; one that stands still hears it later. */
            private void once(boolean[] answered, int ofLife, Runnable outcome) {
                if (answered[0] || ofLife != life) {
                    return;
                }
                answered[0] = true;
                long pause = Math.max(0, standsStillUntil - now);
                at(
                        pause,
                        () -> {
                            if (ofLife == life) {
                                outcome.run();
                                step(ofLife);
                            }
                        });
            }
        }
    }
}
