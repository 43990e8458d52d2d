package io.trireme.operations.status;

import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.Status;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Members;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The product's advice on stopping a server, from a simulated exchange of reports. */
public final class SimulatedView {
    private SimulatedView() {}

    public static Optional<String> findStopObstacle(Status status, String server) {
        Store store = status.asked().store();
        StoreStatus own = store.status();
        var view =
                new ClusterView(
                        Instant.now(),
                        System.nanoTime(),
                        own,
                        Optional.of(own.lastContact()),
                        store.members().all().stream()
                                .map(member -> view(member, status.findPeer(member.id())))
                                .toList(),
                        List.of());
        return view.find(server)
                .flatMap(found -> StopAdvice.findObstacle(found, view, ClusterObserver.FRESH));
    }

    private static ServerView view(Members.Member member, Optional<ServerProcess> peer) {
        return new ServerView(
                member,
                peer.isPresent() ? ServerView.Contact.REACHABLE : ServerView.Contact.SILENT,
                peer.isPresent() ? "" : "no response",
                peer.map(SimulatedView::report),
                peer.map(_ -> Duration.ZERO));
    }

    private static ServerReport report(ServerProcess server) {
        StoreStatus status = server.store().status();
        var raft =
                new ServerReport.Raft(
                        OwnReport.label(status.role()),
                        status.term(),
                        status.appliedIndex(),
                        status.lag(),
                        Map.of(),
                        server.store().activities().stream().map(OwnReport::label).toList());
        var details =
                new ServerReport.Details(
                        "",
                        Optional.empty(),
                        Duration.ZERO,
                        server.isReady() ? "" : "not ready",
                        new ServerReport.Setup(
                                false, false, Optional.empty(), Optional.empty(), Optional.empty()),
                        new ServerReport.Certificates(Optional.empty(), true, Optional.empty()),
                        new ServerReport.Backups(
                                true, false, Optional.empty(), Optional.empty(), Optional.empty()),
                        WriteRates.NONE,
                        HealthFindings.NONE,
                        Optional.empty(),
                        Optional.empty());
        return new ServerReport(
                server.name(), ClusterVersion.CURRENT.value(), raft, Optional.of(details));
    }
}
