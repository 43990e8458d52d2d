package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.operations.status.ReportExchange.Cursor;
import io.trireme.operations.status.ReportExchange.Reply;
import io.trireme.store.Bytes;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class ReportExchangeTest {
    /** As release 0.4.0 sends it. Later builds must read it. */
    private static final String REPLY =
            """
            {"report":{"name":"s2","version":3,"raft":{"role":"follower","term":7,"index":1000,\
            "lag":0,"matches":{"s1":990},"activities":[]},"details":{"release":"0.4.0",\
            "apiUrl":"https://s2:6443","uptime":"PT1H","notReady":"","setup":{"scheduler":true,\
            "fastFailover":false},"certificates":{"expire":"2027-09-27T10:00:30Z",\
            "renewable":true},"backups":{"scheduled":true,"failing":false,"last":null},\
            "writes":{"byLatency":{"4000":8.0}},\
            "health":{"unhealthy":{},"loading":false,"stalled":{}}}},\
            "events":[{"time":"2026-12-01T10:00:31Z",\
            "observer":"s2","shared":true,"type":"election","subject":{"role":"store","from":null,\
            "to":"s2","term":1,"token":null},"cause":"startup",\
            "message":"s2 became the Raft leader."}],"next":{"process":-5,"event":17}}\
            """;

    private static Reply reply() {
        var server = new TestView.Server();
        server.matches = Map.of("s1", 990L);
        server.writes = new WriteRates(new TreeMap<>(Map.of(4_000L, 8.0)));
        return new Reply(
                server.report("s2"), List.of(EventLogTest.event(1, true)), new Cursor(-5, 17));
    }

    @Test
    void formatIsUnchanged() {
        assertEquals(REPLY, ReportExchange.encode(reply()).toUtf8());
        assertEquals("{\"process\":0,\"event\":0}", ReportExchange.encode(Cursor.START).toUtf8());
    }

    @Test
    void fieldsOfALaterBuildAreIgnored() {
        var later = Bytes.utf8(REPLY.replace("\"lag\":0", "\"lag\":0,\"later\":[1]"));

        assertEquals(reply(), ReportExchange.decode(later, Reply.class));
    }

    @Test
    void healthHasItsFindings() {
        var server = new TestView.Server();
        server.health =
                new HealthFindings(Map.of("s1", "slow"), true, Map.of("scheduler", "denied"));

        Bytes encoded = ReportExchange.encode(server.report("s2"));

        String field =
                """
                "health":{"unhealthy":{"s1":"slow"},"loading":true,"stalled":{"scheduler":"denied"}}\
                """;
        assertTrue(encoded.toUtf8().contains(field), encoded::toUtf8);
        assertEquals(server.report("s2"), ReportExchange.decode(encoded, ServerReport.class));
    }

    @Test
    void archiveIsPassedOnUnchanged() {
        String reply =
                REPLY.replace(
                        "\"last\":null",
                        "\"last\":null,\"archive\":{\"off\":\"\",\"sizeBytes\":7,\"offSite\":null}");

        assertEquals(
                reply,
                ReportExchange.encode(ReportExchange.decode(Bytes.utf8(reply), Reply.class))
                        .toUtf8());
    }
}
