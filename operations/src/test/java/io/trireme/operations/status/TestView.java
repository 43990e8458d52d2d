package io.trireme.operations.status;

import io.trireme.election.TakeoverCause;
import io.trireme.operations.status.ElectedLeases.Elected;
import io.trireme.operations.status.ServerReport.Backups;
import io.trireme.operations.status.ServerReport.Certificates;
import io.trireme.operations.status.ServerView.Contact;
import io.trireme.store.Members.Member;
import io.trireme.store.Revision;
import io.trireme.store.StoreStatus;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds views as s1 has them. It starts as three healthy servers, of which s2 leads term 7. */
final class TestView {
    static final Instant START = Instant.parse("2026-12-01T10:00:30Z");

    final SortedMap<String, Server> servers = new TreeMap<>();
    final LeaseTracker leases = new LeaseTracker(START);
    Optional<String> leader = Optional.of("s2");
    Optional<Duration> contactAge = Optional.of(Duration.ofMillis(80));
    String leaseRole = "scheduler";
    long term = 7;
    Duration elapsed = Duration.ZERO;

    /** One server's state. */
    static final class Server {
        Contact contact = Contact.REACHABLE;
        boolean learner;
        boolean starting;
        boolean fastFailover;
        Optional<Boolean> oneAddress = Optional.empty();
        Optional<String> host = Optional.empty();
        boolean reported = true;
        int version = 3;
        String release = "0.4.0";
        String role = "follower";
        long term = 7;
        long index = 1_000;
        Map<String, Long> matches = Map.of();
        List<String> activities = List.of();
        Duration age = Duration.ofMillis(200);
        Duration uptime = Duration.ofHours(1);
        String notReady = "";
        Certificates certificates =
                new Certificates(
                        Optional.of(START.plus(Duration.ofDays(300))), true, Optional.empty());
        Backups backups = backups(true, false, Optional.empty());
        WriteRates writes = WriteRates.NONE;
        HealthFindings health = HealthFindings.NONE;
        Optional<Instant> lastRepair = Optional.empty();

        ServerReport report(String name) {
            var details =
                    new ServerReport.Details(
                            release,
                            Optional.of("https://" + name + ":6443"),
                            uptime,
                            notReady,
                            new ServerReport.Setup(
                                    true,
                                    fastFailover,
                                    Optional.empty(),
                                    Optional.empty(),
                                    oneAddress),
                            certificates,
                            backups,
                            writes,
                            health,
                            lastRepair,
                            Optional.empty());
            return new ServerReport(
                    name,
                    version,
                    new ServerReport.Raft(role, term, index, 0, matches, activities),
                    Optional.of(details).filter(_ -> !starting));
        }

        private ServerView view(String name) {
            return new ServerView(
                    new Member(name, host.orElse(name) + ":2380", Optional.empty(), learner),
                    contact,
                    switch (contact) {
                        case REACHABLE -> "";
                        case REFUSED -> ClusterFacts.REFUSED;
                        case SILENT, NOT_POLLED -> "no response";
                    },
                    Optional.of(report(name)).filter(_ -> reported),
                    Optional.of(age).filter(_ -> reported));
        }
    }

    TestView() {
        List.of("s1", "s2", "s3").forEach(this::server);
        server("s1").age = Duration.ZERO;
        server("s2").role = "leader";
    }

    /** Three servers with a backup and a controller manager, and so without a problem. */
    static TestView healthy() {
        var cluster = new TestView();
        cluster.server("s1").backups = backups(true, false, Optional.of(START));
        cluster.leaseRole = "controller-manager";
        cluster.lease("s1", -30);
        return cluster;
    }

    static Backups backups(boolean scheduled, boolean failing, Optional<Instant> last) {
        return new Backups(scheduled, failing, last, Optional.empty(), Optional.empty());
    }

    /** Adds the server if it is new. */
    Server server(String name) {
        return servers.computeIfAbsent(name, _ -> new Server());
    }

    void elect(String name) {
        term++;
        leader = Optional.of(name);
        servers.forEach((id, server) -> {
            server.term = term;
            server.role = id.equals(name) ? "leader" : "follower";
        });
    }

    /** The role's Lease is written now, in a term that began at that second. */
    void lease(String holder, int sinceSecond) {
        lease(holder, sinceSecond, Optional.empty());
    }

    void lease(String holder, int sinceSecond, Optional<TakeoverCause> cause) {
        Instant now = START.plus(elapsed);
        var lease =
                new Elected(
                        "kube-" + leaseRole,
                        holder,
                        START.plusSeconds(sinceSecond).toString(),
                        now.toString(),
                        Duration.ofSeconds(8),
                        4,
                        cause);
        var _ = leases.observe(leaseRole, lease, new Revision(50), now, elapsed.toNanos());
    }

    void pass(long millis) {
        elapsed = elapsed.plusMillis(millis);
    }

    ClusterView view() {
        var views = new ArrayList<ServerView>();
        servers.forEach((name, server) -> views.add(server.view(name)));
        var store =
                new StoreStatus(
                        "s1",
                        StoreStatus.Role.FOLLOWER,
                        term,
                        leader,
                        contactAge.orElse(Duration.ZERO),
                        1_000,
                        0,
                        new Revision(50),
                        Revision.ZERO,
                        0,
                        Optional.empty(),
                        List.of());
        return new ClusterView(
                START.plus(elapsed),
                elapsed.toNanos(),
                store,
                contactAge,
                views,
                leases.views(_ -> Optional.of(new Revision(41)), elapsed.toNanos()));
    }
}
