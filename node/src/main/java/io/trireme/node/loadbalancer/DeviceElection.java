package io.trireme.node.loadbalancer;

import io.trireme.common.loop.Wakeup;
import io.trireme.node.announce.Announcer;
import io.trireme.node.announce.Candidacy;
import io.trireme.node.announce.ExpiringAddresses;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

/** The election of the Service addresses that are announced on one device. */
final class DeviceElection implements Announcer.Owner {
    /** How long the kernel stands in for a stopped agent. */
    private static final int PARKED_SECONDS = 30;

    private final Announcer.Config config;
    private final Wakeup heldChanged;
    private final CountDownLatch firstRound = new CountDownLatch(1);
    private volatile Map<InetAddress, Candidacy> candidacies;
    private volatile Set<InetAddress> held;
    private Announcer announcer;

    private DeviceElection(Announcer.Config config, Wakeup heldChanged) {
        this.config = config;
        this.heldChanged = heldChanged;
    }

    /**
     * @param inherited the addresses that the previous agent has parked
     */
    static DeviceElection open(
            Announcer.Config config,
            Map<InetAddress, Candidacy> candidacies,
            Set<InetAddress> inherited,
            Wakeup heldChanged) {
        var election = new DeviceElection(config, heldChanged);
        election.candidacies = candidacies;
        election.held = inherited;
        election.announcer = Announcer.open(config, election, inherited);
        return election;
    }

    Announcer.Config config() {
        return config;
    }

    void update(Map<InetAddress, Candidacy> next) {
        candidacies = next;
    }

    Set<InetAddress> held() {
        return held;
    }

    @Override
    public Map<InetAddress, Candidacy> candidacies() {
        return candidacies;
    }

    @Override
    public void holding(Set<InetAddress> addresses) {
        if (!addresses.equals(held)) {
            held = Set.copyOf(addresses);
            heldChanged.signal();
        }
        firstRound.countDown();
    }

    /** Waits until the announcer answers, or has failed. */
    void awaitStart() throws InterruptedException {
        firstRound.await();
    }

    void release() {
        announcer.close();
    }

    void abandon() {
        announcer.abandon();
    }

    /**
     * Stops, and leaves the held addresses to the kernel. It answers the other nodes' probes, so
     * they take over only if it stops or the addresses expire.
     */
    void park() throws IOException {
        abandon();
        var kernel = new ExpiringAddresses(config.namespace(), config.device());
        for (InetAddress address : held) {
            kernel.put(address, PARKED_SECONDS);
        }
    }
}
