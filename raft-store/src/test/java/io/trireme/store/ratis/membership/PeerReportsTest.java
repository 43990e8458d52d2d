package io.trireme.store.ratis.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Members.Member;
import io.trireme.store.core.ByteWriter;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerServer;
import io.trireme.store.ratis.transport.PeerTls;
import io.trireme.store.ratis.transport.Routes;

import org.apache.ratis.util.NetUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

final class PeerReportsTest {
    /** Term 7, leader, entry 90 committed, no voters. */
    private static final Bytes STANDING =
            new ByteWriter(32).writeLong(7).writeByte(1).writeLong(90).writeSize(0).toBytes();

    @TempDir Path directory;

    private PeerReports.Response ask(Bytes report) throws IOException {
        var group = new TestGroup(directory, StoreLimits.DEFAULT, 1);
        String id = group.ids().getFirst();
        StoreConfig config = group.config(id);
        PeerTls tls = PeerTls.read(config);
        try (var _ =
                        PeerServer.open(
                                NetUtils.createSocketAddr(group.address(id)),
                                tls,
                                1 << 20,
                                () -> routes(report));
                var reports = new PeerReports(config, tls, () -> ClusterVersion.OLDEST)) {
            return reports.ask(
                    new Member(id, group.address(id), Optional.empty(), false),
                    Bytes.EMPTY,
                    Duration.ofSeconds(30));
        }
    }

    private static Routes routes(Bytes report) {
        return new Routes(() -> {})
                .add(Calls.STANDING, _ -> completedFuture(STANDING))
                .add(Calls.REPORT, _ -> completedFuture(report));
    }

    @Test
    void memberGivesItsReport() throws IOException {
        assertEquals(new PeerReports.Report(Bytes.utf8("report")), ask(Bytes.utf8("report")));
    }

    @Test
    void memberThatIsStartingGivesItsRaftState() throws IOException {
        assertEquals(
                new PeerReports.RaftOnly(ClusterVersion.OLDEST, 7, true, 90), ask(Bytes.EMPTY));
    }
}
