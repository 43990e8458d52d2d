package io.trireme.node.announce;

import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * An address that one ready machine of several has on its device, so that its own sockets get the
 * traffic. The address lives for a second and is renewed in every round. The kernel therefore
 * removes it before the others' timeout ends, if this process dies or hangs.
 */
public final class VirtualIp implements AutoCloseable {
    private static final int LIFETIME_SECONDS = 1;

    /** All servers are unready for a moment while they elect a Raft leader. */
    private static final Duration UNREADY_TOLERANCE = Duration.ofSeconds(2);

    private final Announcer announcer;

    private VirtualIp(Announcer announcer) {
        this.announcer = announcer;
    }

    /**
     * @param ready asked five times a second; it must not block
     * @param yields likewise; while it is true the address is given up without the tolerance
     * @throws IOException if the device is not Ethernet, or a capability is missing
     */
    public static VirtualIp open(
            Announcer.Config config,
            InetAddress address,
            BooleanSupplier ready,
            BooleanSupplier yields)
            throws IOException {
        EthernetDevice.open(config.namespace(), config.device()).close();
        var kernel = new ExpiringAddresses(config.namespace(), config.device());
        kernel.remove(address);
        return new VirtualIp(
                Announcer.open(config, new Holder(address, kernel, ready, yields), Set.of()));
    }

    public boolean isHeld() {
        return !announcer.held().isEmpty();
    }

    /** Removes the address, and lets another machine take it at once. */
    @Override
    public void close() {
        announcer.close();
    }

    /** Stops as a killed process does. */
    void abandon() {
        announcer.abandon();
    }

    private static final class Holder implements Announcer.Owner {
        private final InetAddress address;
        private final ExpiringAddresses kernel;
        private final BooleanSupplier ready;
        private final BooleanSupplier yields;
        private Deadline tolerance = Deadline.now();
        private boolean added;

        Holder(
                InetAddress address,
                ExpiringAddresses kernel,
                BooleanSupplier ready,
                BooleanSupplier yields) {
            this.address = address;
            this.kernel = kernel;
            this.ready = ready;
            this.yields = yields;
        }

        @Override
        public Map<InetAddress, Candidacy> candidacies() {
            if (yields.getAsBoolean()) {
                return Map.of(address, Candidacy.NONE);
            }
            if (ready.getAsBoolean()) {
                tolerance = Deadline.in(UNREADY_TOLERANCE);
                return Map.of(address, Candidacy.FULL);
            }
            return Map.of(address, tolerance.passed() ? Candidacy.NONE : Candidacy.KEEP);
        }

        @Override
        public void holding(Set<InetAddress> addresses) throws IOException {
            if (addresses.contains(address)) {
                kernel.put(address, LIFETIME_SECONDS);
                added = true;
            } else if (added) {
                added = false;
                kernel.remove(address);
            }
        }
    }
}
