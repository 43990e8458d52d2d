package io.trireme.deploy.life;

import com.google.common.reflect.Reflection;

import io.trireme.store.AnswerSpace;
import io.trireme.store.Consistency;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.Members;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import java.time.Duration;
import java.util.Optional;

/** A Raft group reduced to one state, which a server can use while it reaches a majority. */
final class SharedStore implements Stores {
    private final World world;
    private final Store state = new InMemoryStore();
    private Optional<ServerProcess> leader = Optional.empty();
    private long term;

    SharedStore(World world) {
        this.world = world;
    }

    @Override
    public boolean isReady(ServerProcess server) {
        return server.responds()
                && 2
                                * world.servers().stream()
                                        .filter(
                                                one ->
                                                        one.responds()
                                                                && world.reaches(
                                                                        server.machine(),
                                                                        one.machine()))
                                        .count()
                        > world.members().size();
    }

    @Override
    public Store open(ServerProcess server) {
        return new ForwardingStore(state) {
            private void requireQuorum() {
                world.scheduler().sleep(Duration.ofMillis(2));
                if (!isReady(server)) {
                    world.scheduler().sleep(Duration.ofSeconds(1));
                    throw new StoreException.Unavailable("no quorum");
                }
            }

            @Override
            public RangeOutcome range(RangeRequest request, AnswerSpace space) {
                if (request.consistency() == Consistency.LINEARIZABLE) {
                    requireQuorum();
                }
                return super.range(request, space);
            }

            @Override
            public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
                requireQuorum();
                return super.commit(transaction, space);
            }

            @Override
            public TransactionOutcome commitOverQuota(Transaction transaction) {
                return commit(transaction);
            }

            @Override
            public Members members() {
                return Reflection.newProxy(
                        Members.class,
                        (_, _, _) ->
                                world.members().stream()
                                        .map(
                                                one ->
                                                        new Members.Member(
                                                                one.name(),
                                                                one.address() + ":2380",
                                                                Optional.empty(),
                                                                false))
                                        .toList());
            }

            @Override
            public LeadershipOutcome moveLeadership(String member) {
                leader = world.machine(member).findServer();
                term++;
                return new LeadershipOutcome.Moved();
            }

            @Override
            public StoreStatus status() {
                if (leader.filter(one -> isReady(one)).isEmpty()) {
                    leader = world.servers().stream().filter(one -> isReady(one)).findFirst();
                    term++;
                }
                StoreStatus all = super.status();
                return new StoreStatus(
                        server.name(),
                        leader.equals(Optional.of(server))
                                ? StoreStatus.Role.LEADER
                                : StoreStatus.Role.FOLLOWER,
                        term,
                        leader.map(ServerProcess::name),
                        Duration.ZERO,
                        all.appliedIndex(),
                        0,
                        all.revision(),
                        all.compactionFloor(),
                        0,
                        all.fault(),
                        all.peers());
            }

            @Override
            public void close() {}
        };
    }
}
