package io.trireme.node.announce;

import io.trireme.node.linux.SocketNamespace;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * The election on one device, and the answers to ARP and NDP for the addresses that it wins. After
 * any failure of the device it holds nothing, and joins the election again as a new machine.
 */
public final class Announcer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Announcer.class);

    /**
     * @param key shared by all machines of the election
     * @param random safe for all threads
     */
    public record Config(
            SocketNamespace namespace, String device, ElectionKey key, RandomGenerator random) {}

    /** The user of an announcer. It is called in every round, and must not block. */
    public interface Owner {
        /** The addresses of the election. */
        Map<InetAddress, Candidacy> candidacies();

        /** Called before the segment hears of a change, so that it can fence or prepare. */
        void holding(Set<InetAddress> addresses) throws IOException;
    }

    private enum Stop {
        NOT_YET,
        RELEASING,
        SILENTLY
    }

    private final Config config;
    private final Owner owner;
    private final Thread thread;
    private volatile Stop stop = Stop.NOT_YET;
    private volatile Set<InetAddress> held = Set.of();

    /** The rest belongs to the thread. */
    private Set<InetAddress> inherited;

    private final Map<InetAddress, Long> reportedAnswers = new HashMap<>();
    private String reportedFailure = "";

    private Announcer(Config config, Owner owner, Set<InetAddress> inherited) {
        this.config = config;
        this.owner = owner;
        this.inherited = Set.copyOf(inherited);
        // It waits in a native call, which would pin the carrier of a virtual thread.
        this.thread =
                Thread.ofPlatform()
                        .name("announcer-" + config.device())
                        .daemon()
                        .unstarted(this::run);
    }

    /**
     * @param inherited addresses for which this machine's kernel answers, held without an election
     */
    public static Announcer open(Config config, Owner owner, Set<InetAddress> inherited) {
        var announcer = new Announcer(config, owner, inherited);
        announcer.thread.start();
        return announcer;
    }

    /** The addresses that this machine held in the last round. */
    public Set<InetAddress> held() {
        return held;
    }

    /** Releases all addresses, so that others take them at once. */
    @Override
    public void close() {
        stop(Stop.RELEASING);
    }

    /** Stops without releasing anything, as a killed process does. */
    public void abandon() {
        stop(Stop.SILENTLY);
    }

    private void stop(Stop how) {
        stop = how;
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (stop == Stop.NOT_YET) {
            try (var device = EthernetDevice.open(config.namespace(), config.device())) {
                serve(device);
            } catch (IOException | RuntimeException e) {
                failed(e);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Election.ROUND_MILLIS));
            }
        }
    }

    private void failed(Exception failure) {
        try {
            hold(Set.of());
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
        }
        if (!failure.toString().equals(reportedFailure)) {
            reportedFailure = failure.toString();
            log.atError()
                    .addKeyValue("device", config.device())
                    .setCause(failure)
                    .log("cannot announce addresses; retrying");
        }
    }

    private void serve(EthernetDevice device) throws IOException {
        var codec = new AdvertisementCodec(config.key().bytes());
        var election = new Election(config.random().nextLong(), now());
        election.update(owner.candidacies(), now());
        inherited.forEach(election::inherit);
        inherited = Set.of();
        while (stop == Stop.NOT_YET) {
            device.requireUsable();
            election.update(owner.candidacies(), now());
            send(election, device, codec);
            long nextRound = now() + Election.ROUND_MILLIS;
            // The last read comes after the wait, so a round after a pause knows what has arrived.
            for (boolean last = false; !last && stop == Stop.NOT_YET; ) {
                last = now() >= nextRound;
                for (Frames.Received frame : device.receive(nextRound - now())) {
                    handle(frame, election, device, codec);
                }
            }
        }
        if (stop == Stop.RELEASING) {
            var none = new HashMap<InetAddress, Candidacy>();
            held.forEach(address -> none.put(address, Candidacy.NONE));
            election.update(none, now());
            send(election, device, codec);
        }
    }

    private void send(Election election, EthernetDevice device, AdvertisementCodec codec)
            throws IOException {
        Election.Round round = election.round(now());
        hold(election.held(now()));
        device.receiveSolicitationsFor(held);
        for (byte[] payload : codec.encode(round.advertisement())) {
            device.send(device.frames().election(payload));
        }
        for (InetAddress address : round.probes()) {
            device.send(device.frames().probe(address));
        }
        for (InetAddress address : round.announcements()) {
            if (election.holds(address, now())) {
                device.send(device.frames().announcement(address));
            }
        }
    }

    private void handle(
            Frames.Received frame,
            Election election,
            EthernetDevice device,
            AdvertisementCodec codec)
            throws IOException {
        switch (frame) {
            case Frames.Question question -> {
                if (election.holds(question.target(), now())) {
                    device.send(device.frames().answer(question));
                }
            }
            case Frames.Answer(InetAddress address, long mac) -> {
                if (election.answered(address, now())
                        && !Long.valueOf(mac).equals(reportedAnswers.put(address, mac))) {
                    log.atWarn()
                            .addKeyValue("address", address.getHostAddress())
                            .addKeyValue("mac", macText(mac))
                            .log("another machine answers for the address; not taking it");
                }
            }
            case Frames.ElectionPayload(var bytes) ->
                    codec.decode(bytes).ifPresent(message -> election.received(message, now()));
        }
    }

    private void hold(Set<InetAddress> addresses) throws IOException {
        Set<InetAddress> before = held;
        owner.holding(addresses);
        held = Set.copyOf(addresses);
        logEach(addresses, before, "announcing address");
        logEach(before, addresses, "stopped announcing address");
        if (!addresses.isEmpty()) {
            reportedFailure = "";
        }
    }

    private void logEach(Set<InetAddress> addresses, Set<InetAddress> except, String message) {
        for (InetAddress address : addresses) {
            if (!except.contains(address)) {
                log.atInfo()
                        .addKeyValue("address", address.getHostAddress())
                        .addKeyValue("device", config.device())
                        .log(message);
            }
        }
    }

    private static String macText(long mac) {
        return HexFormat.ofDelimiter(":")
                .formatHex(HexFormat.of().parseHex(HexFormat.of().toHexDigits(mac, 12)));
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
