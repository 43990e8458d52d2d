package io.trireme.store.ratis.leader;

import io.trireme.store.Bytes;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** A leader that stays, answers as a test says, and remembers what it was sent. */
final class ScriptedLeader implements LeaderChannel {
    static final CommandOutcome OUTCOME = new CommandOutcome.Attested();

    private static final RaftPeerId ID = RaftPeerId.valueOf("a");

    private final LeaderSignal signal = new LeaderSignal();
    private final List<Entry> received = new CopyOnWriteArrayList<>();
    private final Function<Entry, CompletableFuture<Committed>> script;

    ScriptedLeader(Function<Entry, CompletableFuture<Committed>> script) {
        this.script = script;
    }

    /** {@link #OUTCOME} for each command. */
    static Committed applied(Entry entry) {
        return new Committed(
                1,
                Optional.of(
                        new EntryReply.Applied(
                                Collections.nCopies(entry.commands().size(), OUTCOME))));
    }

    /** As {@link GroupCommit} says it when no more may wait. */
    static CompletableFuture<Committed> overloaded() {
        return CompletableFuture.failedFuture(
                new StateMachineException(
                        "refused", new ResourceUnavailableException("entries of 9 bytes wait")));
    }

    /** One for each attempt. */
    List<Entry> received() {
        return List.copyOf(received);
    }

    @Override
    public LeaderSignal signal() {
        return signal;
    }

    @Override
    public Optional<RaftPeerId> leader() {
        return Optional.of(ID);
    }

    @Override
    public CompletableFuture<Committed> write(RaftPeerId leader, ByteString bytes) {
        Entry entry = EntryCodec.decodeEntry(Bytes.wrap(bytes.toByteArray()));
        received.add(entry);
        return script.apply(entry);
    }
}
