package io.trireme.node.liveness;

import com.google.common.net.InetAddresses;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Real failure detectors on a simulated network: one thread, virtual time, and one seed. A packet
 * takes 1 to 20 ms. Nodes are numbered by their position on the ring.
 */
final class SimulatedCluster {
    private record Event(long at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    /** One machine. Its kernel responds to probes while it has power, whatever its agent does. */
    final class Machine {
        final int number;
        final Peer peer;
        final FailureDetector detector;
        boolean powered = true;
        long agentPausedUntil;
        int probes;
        int datagrams;

        /** Every node that this one has suspected at any time. */
        final Set<String> everSuspected = new TreeSet<>();

        private long lastTick;
        private long scheduledTick = Long.MAX_VALUE;

        private Machine(int number) {
            this.number = number;
            this.peer = ring.at(number);
            this.detector = new FailureDetector(peer);
            detector.update(ring);
        }

        private void schedule() {
            long due = Math.max(Math.max(now, agentPausedUntil), lastTick + detector.delayMillis());
            if (due < scheduledTick) {
                scheduledTick = due;
                after(due - now, () -> wake(due));
            }
        }

        private void wake(long due) {
            if (due != scheduledTick) {
                return;
            }
            scheduledTick = Long.MAX_VALUE;
            if (powered && now >= Math.max(agentPausedUntil, lastTick + detector.delayMillis())) {
                tick();
            } else if (!powered) {
                lastTick = now;
            }
            schedule();
        }

        private void tick() {
            lastTick = now;
            FailureDetector.Tick tick = detector.tick(now);
            everSuspected.addAll(detector.suspects());
            tick.probes().forEach(this::probe);
            tick.hints().forEach(this::sendHint);
            if (tick.checkControlPlane() && controlPlaneUp) {
                after(delay(), detector::connected);
            }
        }

        private void probe(Peer target) {
            probes++;
            Machine other = machines.get(ring.position(target));
            if (delivers(this, other) && delivers(other, this)) {
                long roundTrip = delay() + delay();
                after(roundTrip, () -> detector.responded(target, roundTrip));
            }
        }

        void sendHint(String suspect) {
            for (Peer receiver : detector.hintReceivers()) {
                datagrams++;
                Machine other = machines.get(ring.position(receiver));
                if (delivers(this, other)) {
                    after(delay(), () -> other.receiveHint(peer.name(), suspect));
                }
            }
        }

        void receiveHint(String sender, String suspect) {
            detector.hint(sender, suspect);
            schedule();
        }
    }

    final Ring ring;
    final List<Machine> machines = new ArrayList<>();
    double loss;
    int latencyMillis;
    boolean controlPlaneUp;
    BiPredicate<Integer, Integer> blocked;

    private final Random random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long order;

    SimulatedCluster(int size, long seed) {
        this(size, seed, (_, _) -> false);
    }

    /** Starts with agents that have already heard from every peer that they can reach. */
    SimulatedCluster(int size, long seed, BiPredicate<Integer, Integer> blocked) {
        this.random = new Random(seed);
        this.blocked = blocked;
        this.ring =
                new Ring(
                        IntStream.range(0, size)
                                .mapToObj(i -> new Peer("node-" + i, InetAddresses.fromInteger(i)))
                                .toList());
        for (int i = 0; i < size; i++) {
            var machine = new Machine(i);
            machines.add(machine);
            for (int other = 0; other < size; other++) {
                if (other != i && !blocked.test(i, other)) {
                    machine.detector.responded(ring.at(other), 0);
                }
            }
            machine.lastTick = -random.nextInt(FailureDetector.INTERVAL_MILLIS);
            machine.schedule();
        }
        run(2_000);
    }

    Machine machine(int number) {
        return machines.get(number);
    }

    List<Machine> powered() {
        return machines.stream().filter(machine -> machine.powered).toList();
    }

    long now() {
        return now;
    }

    void run(long millis) {
        long end = now + millis;
        while (events.element().at() <= end) {
            Event event = events.remove();
            now = event.at();
            event.action().run();
        }
        now = end;
    }

    /** Runs until all machines with power suspect exactly these nodes, and returns the time. */
    long runUntilSuspected(int... numbers) {
        Set<String> names = names(numbers);
        long start = now;
        while (!powered().stream().allMatch(one -> one.detector.suspects().equals(names))) {
            if (now - start > 60_000) {
                throw new AssertionError("the nodes do not agree on " + names);
            }
            run(50);
        }
        return now - start;
    }

    Set<String> names(int... numbers) {
        return new TreeSet<>(IntStream.of(numbers).mapToObj(i -> ring.at(i).name()).toList());
    }

    Set<String> everSuspected() {
        var all = new TreeSet<String>();
        machines.forEach(machine -> all.addAll(machine.everSuspected));
        return all;
    }

    void resetCounts() {
        for (Machine machine : machines) {
            machine.probes = 0;
            machine.datagrams = 0;
        }
    }

    private boolean delivers(Machine from, Machine to) {
        return from.powered
                && to.powered
                && !blocked.test(from.number, to.number)
                && random.nextDouble() >= loss;
    }

    private long delay() {
        return latencyMillis + 1L + random.nextInt(20);
    }

    private void after(long millis, Runnable action) {
        events.add(new Event(now + millis, order++, action));
    }
}
