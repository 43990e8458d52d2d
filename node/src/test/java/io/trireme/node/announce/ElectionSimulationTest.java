package io.trireme.node.announce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Five machines on a simulated segment, in virtual time. {@code -Dsim.seed} repeats one run, and
 * {@code -Dsim.seeds} sets their number.
 */
final class ElectionSimulationTest {
    private static final int SEEDS = Integer.getInteger("sim.seeds", 30);
    private static final int STEP_MILLIS = 10;
    private static final int FAILOVER_MILLIS_MAX = 2500;
    private static final List<InetAddress> ADDRESSES =
            List.of(
                    InetAddress.ofLiteral("192.0.2.1"),
                    InetAddress.ofLiteral("192.0.2.2"),
                    InetAddress.ofLiteral("2001:db8::1"));
    private static final InetAddress FIRST = ADDRESSES.getFirst();

    @Test
    void crashesPausesAndWithdrawalsNeverGiveAnAddressTwoHolders() {
        forEachSeed(segment -> {
            for (int i = 0; i < 30; i++) {
                segment.randomFault();
                segment.run(segment.random.nextInt(2500));
            }
            segment.heal();
            segment.run(FAILOVER_MILLIS_MAX);
            segment.assertSettled();
        });
    }

    @Test
    void afterPartitionsAndLossOneMachineHoldsEachAddressAndClientsKnowIt() {
        forEachSeed(segment -> {
            segment.exclusive = false;
            segment.loss = 0.3;
            for (int i = 0; i < 15; i++) {
                segment.randomFault();
                segment.machines.forEach(one -> one.side = segment.random.nextInt(2));
                segment.run(segment.random.nextInt(4000));
            }
            segment.heal();
            segment.run(FAILOVER_MILLIS_MAX + 1000);
            segment.assertSettled();
        });
    }

    @Test
    void anotherMachineTakesOverInTimeAndIsNotPreempted() {
        forEachSeed(segment -> {
            segment.run(FAILOVER_MILLIS_MAX + segment.random.nextInt(200));
            Machine first = segment.holder(FIRST);
            first.alive = false;
            segment.run(FAILOVER_MILLIS_MAX);
            Machine second = segment.holder(FIRST);
            assertNotEquals(first, second);

            segment.restart(first);
            segment.run(5000);
            assertEquals(second, segment.holder(FIRST));
        });
    }

    @Test
    void releasedAddressMovesWithinASecondButOnlyToAFullCandidate() {
        forEachSeed(segment -> {
            segment.run(FAILOVER_MILLIS_MAX);
            Machine first = segment.holder(FIRST);
            segment.machines.forEach(one -> one.candidacy = Candidacy.KEEP);
            segment.run(3000);
            assertEquals(first, segment.holder(FIRST));

            Machine next = segment.machines.get((segment.machines.indexOf(first) + 1) % 5);
            next.candidacy = Candidacy.FULL;
            first.candidacy = Candidacy.NONE;
            segment.run(1000);
            assertEquals(next, segment.holder(FIRST));
        });
    }

    @Test
    void addressOfAMachineOutsideTheElectionIsTakenOnlyOnceThatIsSilent() {
        forEachSeed(segment -> {
            segment.strangerHasFirst = true;
            segment.run(6000);
            assertTrue(segment.announced.stream().noneMatch(FIRST::equals));

            segment.strangerHasFirst = false;
            segment.run(FAILOVER_MILLIS_MAX);
            segment.assertSettled();
        });
    }

    private static void forEachSeed(Consumer<Segment> scenario) {
        Long only = Long.getLong("sim.seed");
        for (long seed : only == null ? LongStream.range(0, SEEDS).toArray() : new long[] {only}) {
            try {
                scenario.accept(new Segment(new Random(seed)));
            } catch (AssertionError e) {
                throw new AssertionError("-Dsim.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private record Frame(long arrival, Runnable delivery) {}

    private static final class Machine {
        final Queue<Frame> inbox = new ArrayDeque<>();
        Election election;
        Candidacy candidacy = Candidacy.FULL;
        boolean alive;
        int side;
        long pausedUntil;
        long nextRound;

        /** The cache of a client that is always on this machine's side. */
        final Map<InetAddress, Machine> clientCache = new HashMap<>();
    }

    private static final class Segment {
        final Random random;
        final List<Machine> machines = IntStream.range(0, 5).mapToObj(_ -> new Machine()).toList();
        final HashSet<InetAddress> announced = new HashSet<>();
        boolean exclusive = true;
        boolean strangerHasFirst;
        double loss;
        long now;

        Segment(Random random) {
            this.random = random;
            machines.forEach(this::restart);
        }

        void restart(Machine machine) {
            machine.alive = true;
            machine.inbox.clear();
            machine.election = new Election(random.nextLong(), now);
            machine.nextRound = now + random.nextInt((int) Election.ROUND_MILLIS);
        }

        void randomFault() {
            Machine machine = machines.get(random.nextInt(machines.size()));
            switch (random.nextInt(5)) {
                case 0 -> machine.alive = false;
                case 1 -> restart(machine);
                case 2 -> machine.pausedUntil = now + random.nextInt(4000);
                case 3 ->
                        machine.candidacy = random.nextBoolean() ? Candidacy.NONE : Candidacy.KEEP;
                default -> machine.candidacy = Candidacy.FULL;
            }
        }

        void heal() {
            loss = 0;
            for (Machine machine : machines) {
                machine.side = 0;
                machine.pausedUntil = 0;
                machine.candidacy = Candidacy.FULL;
                if (!machine.alive) {
                    restart(machine);
                }
            }
        }

        void run(int millis) {
            for (long end = now + millis; now < end; now += STEP_MILLIS) {
                machines.stream().filter(this::runs).forEach(this::step);
                for (InetAddress address : ADDRESSES) {
                    assertTrue(!exclusive || holders(address).size() <= 1, "two holders");
                }
            }
        }

        private boolean runs(Machine machine) {
            return machine.alive && now >= machine.pausedUntil;
        }

        private void step(Machine machine) {
            while (!machine.inbox.isEmpty() && machine.inbox.peek().arrival() <= now) {
                machine.inbox.remove().delivery().run();
            }
            if (now < machine.nextRound) {
                return;
            }
            machine.nextRound = now + Election.ROUND_MILLIS;
            var candidacies = new LinkedHashMap<InetAddress, Candidacy>();
            ADDRESSES.forEach(address -> candidacies.put(address, machine.candidacy));
            machine.election.update(candidacies, now);
            Election.Round round = machine.election.round(now);
            announced.addAll(round.announcements());
            if (strangerHasFirst && round.probes().contains(FIRST)) {
                post(machine, () -> machine.election.answered(FIRST, now));
            }
            for (Machine other : machines) {
                if (other.side == machine.side && random.nextDouble() >= loss) {
                    round.announcements()
                            .forEach(address -> other.clientCache.put(address, machine));
                    if (!other.equals(machine)) {
                        post(other, () -> other.election.received(round.advertisement(), now));
                    }
                }
            }
        }

        private void post(Machine to, Runnable delivery) {
            to.inbox.add(new Frame(now + random.nextInt(50), delivery));
        }

        List<Machine> holders(InetAddress address) {
            var holders = new ArrayList<>(machines);
            holders.removeIf(machine -> !runs(machine) || !machine.election.holds(address, now));
            return holders;
        }

        Machine holder(InetAddress address) {
            assertEquals(1, holders(address).size(), "holders of " + address);
            return holders(address).getFirst();
        }

        /** A holder that was alone on its side has no reason to announce before its refresh. */
        void assertSettled() {
            List<Machine> holders = ADDRESSES.stream().map(this::holder).toList();
            run(10_500);
            assertEquals(holders, ADDRESSES.stream().map(this::holder).toList());
            for (Machine machine : machines) {
                assertEquals(holders, ADDRESSES.stream().map(machine.clientCache::get).toList());
            }
        }
    }
}
