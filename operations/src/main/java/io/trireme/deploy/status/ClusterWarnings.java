package io.trireme.deploy.status;

import io.trireme.deploy.archive.ArchiveStatus;
import io.trireme.deploy.pki.CertificateAuthority;
import io.trireme.store.StoreSpace;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Conditions that do no harm yet, and will unless an operator acts. Pure. */
final class ClusterWarnings {
    private static final double USAGE_WARNING = 0.8;
    private static final Duration REPAIR_WARNING = Duration.ofDays(1);

    private ClusterWarnings() {}

    static List<String> of(ClusterView view, StoreSpace space) {
        var warnings = new ArrayList<String>();
        boolean known = false;
        boolean scheduled = false;
        var archives = new TreeMap<String, ArchiveStatus>();
        for (ServerView server : view.servers()) {
            if (server.details().isPresent()) {
                var details = server.details().get();
                details.certificates()
                        .expire()
                        .filter(
                                end ->
                                        end.isBefore(
                                                view.time()
                                                        .plus(CertificateAuthority.RENEWAL_LEAD)))
                        .ifPresent(end -> warnings.add(expiry(server.name(), end, view.time())));
                if (details.backups().failing()) {
                    warnings.add(
                            "the last backup of %s failed; see its log".formatted(server.name()));
                }
                details.backups()
                        .archive()
                        .ifPresent(
                                archive ->
                                        warnings.addAll(
                                                archive.warnings(server.name(), view.time())));
                details.backups()
                        .archive()
                        .ifPresent(archive -> archives.put(server.name(), archive));
                details.lastRepair()
                        .filter(start -> start.plus(REPAIR_WARNING).isAfter(view.time()))
                        .ifPresent(
                                start -> warnings.add(repair(server.name(), start, view.time())));
                known = true;
                scheduled |= details.backups().scheduled();
            }
        }
        ArchiveStatus.findKeyMismatch(archives).ifPresent(warnings::add);
        if (known && !scheduled) {
            warnings.add("no server takes scheduled backups; set backup-interval and backup-dir");
        }
        if (space.alarms().isEmpty()
                && (double) space.inUseBytes() > USAGE_WARNING * (double) space.quotaBytes()) {
            warnings.add(
                    "the store uses %d %% of its quota (quota-backend-bytes)"
                            .formatted(100 * space.inUseBytes() / space.quotaBytes()));
        }
        return warnings;
    }

    private static String repair(String server, Instant start, Instant now) {
        return "%s began a self-repair %s ago, because its data was damaged or lost; check its log and disk"
                .formatted(server, Times.age(start, now));
    }

    private static String expiry(String server, Instant end, Instant now) {
        return "a certificate of %s %s; run `trireme certificates status` there"
                .formatted(
                        server,
                        end.isAfter(now) ? "expires in " + Times.age(now, end) : "has expired");
    }
}
