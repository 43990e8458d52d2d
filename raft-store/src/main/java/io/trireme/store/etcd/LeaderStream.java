package io.trireme.store.etcd;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeOutcome.Found;
import io.trireme.store.Revision;
import io.trireme.store.WatchEvent;
import io.trireme.store.auth.Caller;
import io.trireme.store.etcd.wire.LeaderResponse;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tells an observer of each leader of an election and of all that they proclaim, in order. It reads
 * the election as it was at each change, so none is missed; only an observer who falls behind what
 * is compacted goes on from the present.
 *
 * <p>gRPC runs all of a call's steps one after the other. The one that sends waits for the next
 * change as long as the observer reads, and ends when they do not.
 */
final class LeaderStream {
    private final EtcdMutexes contests;
    private final Caller caller;
    private final Headers headers;
    private final EtcdMutex election;
    private final ServerCallStreamObserver<LeaderResponse> observer;

    /** The election as it was last looked at, or null. */
    private Found seen;

    private LeaderStream(
            EtcdMutexes contests,
            Headers headers,
            EtcdMutex election,
            StreamObserver<LeaderResponse> observer) {
        this.contests = contests;
        this.caller = contests.access().caller();
        this.headers = headers;
        this.election = election;
        this.observer = (ServerCallStreamObserver<LeaderResponse>) observer;
    }

    /** Must be called before the method that opens the stream returns. */
    static void serve(
            EtcdMutexes contests,
            Headers headers,
            EtcdMutex election,
            StreamObserver<LeaderResponse> observer) {
        var stream = new LeaderStream(contests, headers, election, observer);
        stream.observer.setOnReadyHandler(stream::send);
    }

    private void send() {
        try (ChangeWait wait = contests.openWait()) {
            while (observer.isReady()) {
                seen = seen == null ? present() : next(wait);
                if (!seen.entries().isEmpty()) {
                    observer.onNext(response(headers, seen));
                }
            }
        } catch (RuntimeException e) {
            observer.onError(Calls.error(e));
        }
    }

    private Found present() {
        return Ranges.found(contests.access().range(caller, election.holder()));
    }

    /** The election right after its next change of leader, or of what the leader says. */
    private Found next(ChangeWait wait) {
        Optional<Revision> change =
                wait.next(election.keys(), seen.revision().next(), ChangeWait.FOREVER, concerned());
        if (change.isEmpty()) {
            return present();
        }
        // This member has the change, or it would not know of it.
        var then = election.holder().at(change.get()).with(Consistency.SERIALIZABLE);
        return switch (contests.access().range(caller, then)) {
            case Found found -> found;
            case RangeOutcome.Compacted _, RangeOutcome.Future _ -> present();
        };
    }

    /** What happens to the leader's key; if there is no leader, all. */
    private Predicate<WatchEvent> concerned() {
        if (seen.entries().isEmpty()) {
            return _ -> true;
        }
        Bytes leader = seen.entries().getFirst().key();
        return event -> event.key().equals(leader);
    }

    /**
     * @param found an election that has a leader
     */
    static LeaderResponse response(Headers headers, Found found) {
        return LeaderResponse.newBuilder()
                .setHeader(headers.at(found.revision()))
                .setKv(KeyValues.wire(found.entries().getFirst()))
                .build();
    }
}
