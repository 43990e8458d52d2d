package io.trireme.store.etcd;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.trireme.store.Revision;
import io.trireme.store.etcd.wire.MaintenanceGrpc;
import io.trireme.store.etcd.wire.MaintenanceGrpc.MaintenanceBlockingStub;
import io.trireme.store.etcd.wire.SnapshotRequest;
import io.trireme.store.etcd.wire.SnapshotResponse;
import io.trireme.store.etcd.wire.StatusRequest;
import io.trireme.store.etcd.wire.StatusResponse;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/** Asks a member's door for a backup, as {@code etcdctl snapshot save} does. */
public final class BackupDownload {
    private BackupDownload() {}

    /**
     * What a member holds.
     *
     * @param revision of the last change
     * @param inUseBytes of all keys and values, with their history, which a backup leaves out
     * @param hasLeader if not, no quorum can confirm that it holds all that was acknowledged
     */
    public record Source(Revision revision, long inUseBytes, boolean hasLeader) {}

    /**
     * Asks a member what it holds now; it makes nothing for that.
     *
     * @param tls the client's certificate and the authority of the doors
     * @throws IOException if the member cannot be reached or refuses
     */
    public static Source look(InetSocketAddress door, EtcdTls tls, Duration limit)
            throws IOException {
        return call(
                door,
                tls,
                limit,
                stub -> {
                    StatusResponse status = stub.status(StatusRequest.getDefaultInstance());
                    return new Source(
                            new Revision(status.getHeader().getRevision()),
                            status.getDbSizeInUse(),
                            status.getLeader() != 0);
                });
    }

    /**
     * Writes the backup of one member to a stream.
     *
     * @param tls the client's certificate and the authority of the doors
     * @param limit for all of it
     * @throws IOException if the member cannot be reached, refuses, or ends early; what was written
     *     then is no whole backup
     */
    public static void fetch(
            InetSocketAddress door, EtcdTls tls, Duration limit, OutputStream target)
            throws IOException {
        long missingBytes =
                call(
                        door,
                        tls,
                        limit,
                        stub -> {
                            Iterator<SnapshotResponse> parts =
                                    stub.snapshot(SnapshotRequest.getDefaultInstance());
                            long remainingBytes = -1;
                            while (parts.hasNext()) {
                                SnapshotResponse part = parts.next();
                                part.getBlob().writeTo(target);
                                remainingBytes = part.getRemainingBytes();
                            }
                            return remainingBytes;
                        });
        if (missingBytes != 0) {
            throw new IOException(
                    "the member at %s:%d ended the backup early"
                            .formatted(door.getHostString(), door.getPort()));
        }
    }

    private interface Call<T> {
        T on(MaintenanceBlockingStub member) throws IOException;
    }

    private static <T> T call(InetSocketAddress door, EtcdTls tls, Duration limit, Call<T> call)
            throws IOException {
        ManagedChannel channel = EtcdClients.connect(door, tls);
        try {
            return call.on(
                    MaintenanceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (StatusRuntimeException e) {
            throw new IOException(
                    "the member at %s:%d did not return a backup: %s"
                            .formatted(
                                    door.getHostString(), door.getPort(), EtcdClients.sentence(e)),
                    e);
        } finally {
            channel.shutdownNow();
        }
    }
}
