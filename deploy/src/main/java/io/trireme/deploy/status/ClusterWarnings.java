package io.trireme.deploy.status;

import io.trireme.deploy.pki.CertificateAuthority;
import io.trireme.store.StoreSpace;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Conditions that do no harm yet, and will unless an operator acts. Pure. */
final class ClusterWarnings {
    private static final double USAGE_WARNING = 0.8;

    private ClusterWarnings() {}

    static List<String> of(ClusterView view, StoreSpace space) {
        var warnings = new ArrayList<String>();
        boolean known = false;
        boolean scheduled = false;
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
                known = true;
                scheduled |= details.backups().scheduled();
            }
        }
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

    private static String expiry(String server, Instant end, Instant now) {
        return "a certificate of %s %s; run `trireme certificates status` there"
                .formatted(
                        server,
                        end.isAfter(now) ? "expires in " + Times.age(now, end) : "has expired");
    }
}
