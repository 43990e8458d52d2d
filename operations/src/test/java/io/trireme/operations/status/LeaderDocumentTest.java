package io.trireme.operations.status;

import static io.trireme.operations.status.TestDocument.fields;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.operations.status.ElectedLeases.Elected;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

final class LeaderDocumentTest {
    private final TestView cluster = new TestView();
    private final TestDocument served = new TestDocument(cluster);

    @Test
    void leadersHaveTheirTokensAndAges() {
        cluster.lease("s2", -30);
        cluster.pass(1_500);

        assertEquals(
                Json.parse(
                        """
                        {"server":"s1","quorum":true,"asOf":"2026-12-01T10:00:31.420Z","ageSeconds":0.08,
                        "store":{"term":7,"leader":"s2"},
                        "roles":[{"role":"scheduler","lease":"kube-system/kube-scheduler",
                        "leader":"s2","lapsed":false,"token":"41","since":"2026-12-01T10:00:00Z",
                        "renewed":"2026-12-01T10:00:30Z","ageSeconds":1.5,"transitions":4}]}
                        """
                                .getBytes(UTF_8)),
                Json.parse(Json.write(LeadershipDocuments.leaders(cluster.view()))));
    }

    @Test
    void leaseExpiresByTheObserversClockWhateverTheHoldersSays() {
        cluster.lease("s2", -30);
        var skewed =
                new Elected(
                        "kube-scheduler",
                        "s2",
                        "2026-12-01T10:00:00Z",
                        "2020-01-01T00:00:00Z",
                        Duration.ofSeconds(8),
                        4);
        assertFalse(
                cluster.leases.observe("scheduler", skewed, new Revision(50), TestView.START, 0));

        cluster.pass(8_000);
        assertEquals("8.0 false", fields(served.json().at("/leaders/1"), "ageSeconds", "lapsed"));
        cluster.pass(1);
        assertEquals("8.001 true", fields(served.json().at("/leaders/1"), "ageSeconds", "lapsed"));
    }

    @Test
    void leaseThatIsOlderThanTheProcessIsNotFresh() {
        var old =
                new Elected(
                        "kube-scheduler",
                        "old",
                        "",
                        "2026-12-01T09:00:30Z",
                        Duration.ofSeconds(8),
                        4);
        assertTrue(cluster.leases.observe("scheduler", old, new Revision(50), TestView.START, 0));

        assertEquals(
                "old null 3600.0 true",
                fields(served.json().at("/leaders/1"), "leader", "server", "ageSeconds", "lapsed"));
    }

    @Test
    void holderInALaggingCacheDoesNotGetItsSuccessorsToken() {
        cluster.lease("s1", 0);
        var own = Optional.of(new Revision(50));
        var later = Optional.of(new Revision(51));

        assertEquals(own, cluster.leases.views(_ -> own, 0).getFirst().token());
        assertEquals(Optional.empty(), cluster.leases.views(_ -> later, 0).getFirst().token());
    }
}
