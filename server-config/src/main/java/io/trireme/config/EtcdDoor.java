package io.trireme.config;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The store's door for etcd's clients.
 *
 * @param bind where it listens
 * @param members where clients reach the doors of the servers, by name; what a member list says.
 *     Servers that are not named have a door that nobody else can reach, or none
 * @param limits of what clients may ask
 */
public record EtcdDoor(HostPort bind, SortedMap<String, HostPort> members, Limits limits) {
    /**
     * etcd's limits, under its names and with its defaults.
     *
     * @param requestBytes {@code max-request-bytes}
     * @param operations {@code max-txn-ops}
     * @param progressInterval {@code watch-progress-notify-interval}
     */
    public record Limits(int requestBytes, int operations, Duration progressInterval) {
        private static final int REQUEST_BYTES_MIN = 64 << 10;
        private static final int REQUEST_BYTES_MAX = 3 << 20;
        private static final int REQUEST_BYTES_DEFAULT = 3 << 19;
        private static final int OPERATIONS_MAX = 1_024;
        private static final int OPERATIONS_DEFAULT = 128;
        private static final Duration PROGRESS_MIN = Duration.ofMillis(100);
        private static final Duration PROGRESS_DEFAULT = Duration.ofMinutes(10);

        static Limits load(Settings settings) {
            Duration progress =
                    settings.duration("watch-progress-notify-interval", PROGRESS_DEFAULT);
            if (progress.compareTo(PROGRESS_MIN) < 0) {
                throw new ConfigException("watch-progress-notify-interval must be at least 100ms");
            }
            return new Limits(
                    (int)
                            settings.bytes(
                                    "max-request-bytes",
                                    REQUEST_BYTES_DEFAULT,
                                    REQUEST_BYTES_MIN,
                                    REQUEST_BYTES_MAX),
                    settings.number("max-txn-ops", OPERATIONS_DEFAULT, 1, OPERATIONS_MAX),
                    progress);
        }
    }

    static Optional<EtcdDoor> load(Settings settings) {
        SortedMap<String, HostPort> members = settings.findAddresses("etcd-members");
        Optional<HostPort> bind = settings.findAddress("etcd-bind");
        var limits = Limits.load(settings);
        if (bind.isEmpty() && !members.isEmpty()) {
            throw new ConfigException("etcd-members is given, but not etcd-bind");
        }
        return bind.map(address -> new EtcdDoor(address, members, limits));
    }

    void requireKnown(Collection<String> servers) {
        for (String name : members.keySet()) {
            if (!servers.contains(name)) {
                throw new ConfigException(
                        "etcd-members names \"" + name + "\", but members has only " + servers);
            }
        }
    }
}
