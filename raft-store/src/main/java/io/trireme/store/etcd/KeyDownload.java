package io.trireme.store.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.RangeRequest;
import io.trireme.store.etcd.wire.RangeResponse;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A read of all keys of an etcd at one revision, in pages. It sends only range requests. */
public final class KeyDownload {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final int PAGE_KEYS_MAX = 1024;
    private static final int PAGE_BYTES_MAX = 16 << 20;
    private static final int PAGE_TIMEOUT_SECONDS = 30;

    private KeyDownload() {}

    /**
     * Passes on each key, in key order, and returns the revision that was read.
     *
     * @param tls empty for plain HTTP/2
     * @throws IOException if etcd cannot be reached, or compacts the revision before the last page
     */
    public static Revision forEach(
            InetSocketAddress address, Optional<EtcdTls> tls, Consumer<KeyValue> action)
            throws IOException {
        ManagedChannel channel =
                tls.isPresent()
                        ? EtcdClients.connect(address, tls.get())
                        : NettyChannelBuilder.forAddress(address).usePlaintext().build();
        try {
            return read(
                    KVGrpc.newBlockingStub(channel).withMaxInboundMessageSize(PAGE_BYTES_MAX),
                    action);
        } catch (StatusRuntimeException e) {
            throw new IOException(
                    "cannot read etcd at %s:%d: %s%s"
                            .formatted(
                                    address.getHostString(),
                                    address.getPort(),
                                    EtcdClients.sentence(e),
                                    e.getStatus().getCode() == Code.OUT_OF_RANGE
                                            ? "; try again, or use a snapshot"
                                            : ""),
                    e);
        } finally {
            channel.shutdownNow();
        }
    }

    private static Revision read(KVGrpc.KVBlockingStub etcd, Consumer<KeyValue> action) {
        var request = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setLimit(64);
        while (true) {
            RangeResponse page;
            try {
                page =
                        etcd.withDeadlineAfter(PAGE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .range(request.build());
            } catch (StatusRuntimeException e) {
                // etcd limits a page by its number of keys only, so it may be too large.
                if (e.getStatus().getCode() != Code.RESOURCE_EXHAUSTED || request.getLimit() == 1) {
                    throw e;
                }
                request.setLimit(Math.max(1, request.getLimit() / 4));
                continue;
            }
            if (request.getRevision() == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
            page.getKvsList().forEach(wire -> action.accept(entry(wire)));
            if (!page.getMore() || page.getKvsCount() == 0) {
                return new Revision(request.getRevision());
            }
            request.setKey(page.getKvsList().getLast().getKey().concat(ZERO));
            if (page.getSerializedSize() < PAGE_BYTES_MAX / 4) {
                request.setLimit(Math.min(PAGE_KEYS_MAX, 2 * request.getLimit()));
            }
        }
    }

    /** Parses an entry as etcd's database file holds it; empty if it is damaged. */
    public static Optional<KeyValue> parse(byte[] stored) {
        try {
            return Optional.of(io.trireme.store.etcd.wire.KeyValue.parseFrom(stored))
                    .filter(wire -> wire.getCreateRevision() >= 0 && wire.getModRevision() >= 0)
                    .map(KeyDownload::entry);
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    private static KeyValue entry(io.trireme.store.etcd.wire.KeyValue wire) {
        return new KeyValue(
                KeyValues.bytes(wire.getKey()),
                KeyValues.bytes(wire.getValue()),
                new Revision(wire.getCreateRevision()),
                new Revision(wire.getModRevision()),
                wire.getVersion(),
                new LeaseId(wire.getLease()));
    }
}
