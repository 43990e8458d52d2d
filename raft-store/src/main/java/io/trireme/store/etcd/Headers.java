package io.trireme.store.etcd;

import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.etcd.wire.ResponseHeader;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;

/** The header of every response. */
final class Headers {
    private final Store store;
    private final String clusterId;
    private final Supplier<StoreStatus> recent;
    private final long cluster;
    private final long self;
    private final LongAccumulator answered = new LongAccumulator(Math::max, 0);

    /**
     * @param recent may be a little old: what the term is taken from
     */
    Headers(Store store, String clusterId, Supplier<StoreStatus> recent) {
        this.store = store;
        this.clusterId = clusterId;
        this.recent = recent;
        this.cluster = EtcdIds.ofCluster(clusterId);
        this.self = EtcdIds.ofMember(clusterId, recent.get().self());
    }

    /** Of an answer that knows which revision it saw or made. */
    ResponseHeader at(Revision revision) {
        answered.accumulate(revision.value());
        return header(revision, recent.get().term());
    }

    /**
     * Of an answer without a revision of its own. This member may not hold yet what it has answered
     * before, and a client must not see revisions go back.
     */
    ResponseHeader latest() {
        StoreStatus status = store.status();
        long revision = Math.max(status.revision().value(), answered.get());
        return header(new Revision(revision), status.term());
    }

    /**
     * The header of a committed write that creates no revision. The leader's reply can arrive
     * before this member has applied the write, or earlier ones, so this waits for them as etcd
     * does.
     */
    ResponseHeader afterWrite() {
        try {
            return at(store.currentRevision());
        } catch (StoreException e) {
            throw new StoreException.OutcomeUnknown("this member has not applied the write yet", e);
        }
    }

    /** Of the revision that this member holds, which is how far its watches can be. */
    ResponseHeader now() {
        return of(store.status());
    }

    ResponseHeader of(StoreStatus status) {
        return header(status.revision(), status.term());
    }

    private ResponseHeader header(Revision revision, long raftTerm) {
        return ResponseHeader.newBuilder()
                .setClusterId(cluster)
                .setMemberId(self)
                .setRevision(revision.value())
                .setRaftTerm(raftTerm)
                .build();
    }

    long memberId(String member) {
        return EtcdIds.ofMember(clusterId, member);
    }
}
