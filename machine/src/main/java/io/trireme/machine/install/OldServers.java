package io.trireme.machine.install;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.join.JoinClient;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.core.AuthRows;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The API servers that ran when a backup was taken. They stop for good once a restore of their
 * cluster responds at a member's address (docs/decisions/history.md), even if they have a quorum.
 */
public record OldServers(List<HostPort> apis) {
    private static final String LEASES = "/trireme/masterleases/";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    public static OldServers read(Path backup) throws IOException {
        var apis = new ArrayList<HostPort>();
        var _ =
                BackupReader.read(
                        backup,
                        new BackupReader.Content() {
                            @Override
                            public void lease(LeaseId id, long ttlSeconds) {}

                            @Override
                            public void auth(AuthRows.SavedRow saved) {}

                            @Override
                            public void key(KeyValue entry) {
                                String key = entry.key().toUtf8();
                                if (key.startsWith(LEASES)) {
                                    apis.add(
                                            new HostPort(
                                                    key.substring(LEASES.length()),
                                                    Integer.parseInt(entry.value().toUtf8())));
                                }
                            }
                        });
        return new OldServers(apis);
    }

    /**
     * @throws RejectedException if one is ready, and has a member at the restored server's address
     */
    public void requireNoQuorumWith(ServerConfig restored)
            throws IOException, InterruptedException {
        var calls =
                apis.stream()
                        .<Callable<Optional<String>>>map(api -> () -> findObjection(api, restored))
                        .toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var call : threads.invokeAll(calls, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                if (call.state() == Future.State.FAILED) {
                    throw new IOException(
                            "cannot ask the backup's servers: " + call.exceptionNow(),
                            call.exceptionNow());
                }
                if (call.state() == Future.State.SUCCESS && call.resultNow().isPresent()) {
                    throw new RejectedException(call.resultNow().orElseThrow());
                }
            }
        }
    }

    private static Optional<String> findObjection(HostPort api, ServerConfig restored)
            throws IOException, InterruptedException {
        try (var old = JoinClient.asAdmin(List.of(JoinClient.url(api)), restored.pkiDir())) {
            old.requireReady();
            // Servers that are restored one after another may already run the new cluster.
            if (old.findClusterId().equals(Optional.of(restored.clusterId()))) {
                return Optional.empty();
            }
            return old.members()
                    .valueStream()
                    .filter(member ->
                            HostPort.parse(member.path("address").asString())
                                    .map(HostPort::socketAddress)
                                    .equals(Optional.of(restored.raftBind().socketAddress())))
                    .findFirst()
                    .map(member ->
                            ("the backup's cluster still has a quorum at %1$s, and a restore at the address of its member %2$s would stop it."
                                            + " To replace only this server, run `trireme store member remove %2$s` and `trireme token create --server --node %2$s` there, and join."
                                            + " To go back to the backup, stop all other servers first")
                                    .formatted(api, member.path("name").asString()));
        } catch (ApiUnreachableException | ApiClientException _) {
            return Optional.empty();
        }
    }
}
