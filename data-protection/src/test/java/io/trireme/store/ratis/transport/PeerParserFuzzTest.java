package io.trireme.store.ratis.transport;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;
import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Compare;
import io.trireme.store.HistoryPoint;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;
import io.trireme.store.auth.AuthChange;
import io.trireme.store.auth.Caller;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;
import io.trireme.store.core.Invariant;
import io.trireme.store.health.HealthMessage;
import io.trireme.store.health.HealthReport;
import io.trireme.store.health.Signal;
import io.trireme.store.health.Symptom;
import io.trireme.store.ratis.leader.ReadIndexResponse;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The messages between the store's members, and the log entries and replies that they carry. The
 * class is in this module because {@code raft-store} is built before {@link FuzzSuite}.
 */
final class PeerParserFuzzTest implements FuzzSuite {
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final Bytes KEY = Bytes.utf8("a");
    private static final Revision REVISION = new Revision(2);

    /** A frame's kind is the index of its codec. */
    private final List<Call.Codec<?>> codecs = new ArrayList<>();

    @Override
    public List<FuzzTarget> targets(Path directory) throws IOException {
        Predicate<Exception> broken = Invariant.BrokenInvariantException.class::isInstance;
        return List.of(
                new FuzzTarget(
                        "peer-message", frames(), this::readFrame, IOException.class::isInstance),
                new FuzzTarget("peer-entry", entries(), PeerParserFuzzTest::readEntries, broken),
                new FuzzTarget(
                        "peer-reply",
                        List.of(reply()),
                        input -> EntryCodec.decodeReply(Bytes.wrap(input)),
                        broken));
    }

    private List<byte[]> frames() throws IOException {
        var report =
                new HealthReport(
                        "s1",
                        1,
                        2,
                        Map.of(Signal.DISK_STALL, 3L),
                        Map.of("s2", new HealthReport.Link(4, 5)),
                        Optional.of(new Symptom(Symptom.Kind.DISK, "cause")),
                        true);
        var point = new HistoryPoint(REVISION, 3, 4, 1, 5, 6, List.of(7));
        var transfer =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        RaftPeerId.valueOf("s1"),
                        RaftGroupId.randomId(),
                        1,
                        RaftPeerId.valueOf("s2"),
                        1000);
        return List.of(
                frame(
                        Calls.VERSION.reply(),
                        new MemberVersion(
                                ClusterVersion.OLDEST, ClusterVersion.CURRENT, true, false, false)),
                frame(
                        ReadIndexResponse.CALL.reply(),
                        new ReadIndexResponse(1, true, 2, List.of(Set.of("s1")))),
                frame(Calls.HEALTH.request(), new HealthMessage("cluster", "s1", List.of(report))),
                frame(
                        Calls.HISTORY.request(),
                        new HistoryMessage(
                                "cluster",
                                List.of("old"),
                                "s1",
                                "run",
                                point,
                                HistoryPoint.Match.FORKED,
                                List.of("old"))),
                frame(Calls.TRANSFER_LEADERSHIP.request(), transfer));
    }

    private <T> byte[] frame(Call.Codec<T> codec, T message) throws IOException {
        var out = new ByteArrayOutputStream();
        OutgoingFrame frame = codec.encode(codecs.size(), message);
        frame.write(out);
        codecs.add(codec);
        return out.toByteArray();
    }

    private void readFrame(byte[] input) throws IOException {
        Frame frame = Frame.read(new ByteArrayInputStream(input), BODY_BYTES_MAX);
        if (frame.kind() >= codecs.size()) {
            throw Failures.decode(frame);
        }
        codecs.get(frame.kind()).decode(frame);
    }

    private static List<byte[]> entries() {
        var transaction =
                new Transaction(
                        List.of(new Compare.ModRevision(KEY, REVISION)),
                        List.of(new Operation.Nested(Transaction.put(KEY, KEY))),
                        List.of(new Operation.Get(KeyRange.single(KEY), 1)));
        List<Bytes> entries =
                Stream.of(
                                new Command.Guarded(
                                        new Caller.Operator(), new Command.Commit(transaction)),
                                new Command.ChangeAuth(
                                        new AuthChange.AddUser("user", Optional.of(KEY))),
                                new Command.GrantLease(new LeaseId(1), 60),
                                new Command.RaiseVersion(ClusterVersion.CURRENT))
                        .map(command ->
                                EntryCodec.encode(new Entry(new UUID(1, 2), 3, List.of(command))))
                        .toList();
        ByteBuffer group =
                EntryCodec.group(
                        entries.stream().map(one -> ByteBuffer.wrap(one.array())).toList());
        return Stream.concat(
                        entries.stream().map(Bytes::array),
                        Stream.of(Arrays.copyOf(group.array(), group.limit())))
                .toList();
    }

    private static void readEntries(byte[] input) {
        for (Entry entry : EntryCodec.decodeEntries(Bytes.wrap(input))) {
            assertEquals(
                    entry,
                    assertDoesNotThrow(() -> EntryCodec.decodeEntry(EntryCodec.encode(entry))));
        }
    }

    private static byte[] reply() {
        var got =
                new OperationResult.Got(
                        List.of(new KeyValue(KEY, KEY, REVISION, REVISION, 1)), false, 1);
        var inner = new TransactionOutcome(true, List.of(got), REVISION, Optional.empty());
        var outer =
                new TransactionOutcome(
                        true,
                        List.of(new OperationResult.Nested(inner)),
                        REVISION,
                        Optional.empty());
        return EntryCodec.encode(
                        new EntryReply.Applied(
                                List.of(
                                        new CommandOutcome.Committed(outer),
                                        new CommandOutcome.VersionRaised(ClusterVersion.CURRENT))))
                .array();
    }
}
