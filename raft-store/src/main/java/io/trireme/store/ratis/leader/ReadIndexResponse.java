package io.trireme.store.ratis.leader;

import io.trireme.store.Bytes;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;
import io.trireme.store.ratis.transport.Call;
import io.trireme.store.ratis.transport.Calls;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a member says of its part in the group at one moment.
 *
 * @param term the latest that it knows of; it votes for nobody in an earlier one
 * @param leads whether it leads in this term and has applied an entry of it, and so all that was
 *     committed in earlier ones
 * @param committed the last entry that it knows to be committed. What a leader has applied would
 *     not do: a follower may have applied more, and shown it to a reader
 * @param voters who votes; two sets while members are changed, each with a majority of its own
 */
public record ReadIndexResponse(
        long term, boolean leads, long committed, List<Set<String>> voters) {

    /** The question for it (docs/decisions/write-path.md). */
    public static final Call<RaftRpcRequestProto, ReadIndexResponse> CALL =
            new Call<>(
                    Calls.STANDING.kind(),
                    Calls.STANDING.request(),
                    Calls.STANDING
                            .reply()
                            .map(ReadIndexResponse::encode, ReadIndexResponse::decode));

    /** How a member stands now. */
    public static ReadIndexResponse of(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        // The role is looked at after the entry: who is deposed gives it up before it takes entries
        // of its successor. The term is looked at again, since the role may be of a later one.
        Optional<TermIndex> applied =
                Optional.ofNullable(division.getStateMachine().getLastAppliedTermIndex());
        boolean leads =
                applied.filter(entry -> entry.getTerm() == term).isPresent()
                        && info.isLeader()
                        && info.getCurrentTerm() == term;
        return new ReadIndexResponse(
                term,
                leads,
                division.getRaftLog().getLastCommittedIndex(),
                voters(division.getRaftConf()));
    }

    private static List<Set<String>> voters(RaftConfiguration members) {
        Set<String> current = ids(members.getCurrentPeers(RaftPeerRole.FOLLOWER));
        Set<String> previous = ids(members.getPreviousPeers(RaftPeerRole.FOLLOWER));
        var voters = new ArrayList<>(List.of(current, previous));
        voters.removeIf(Set::isEmpty);
        return voters;
    }

    private static Set<String> ids(Collection<RaftPeer> peers) {
        var ids = new TreeSet<String>();
        for (RaftPeer peer : peers) {
            ids.add(peer.getId().toString());
        }
        return ids;
    }

    /**
     * The entry up to which a read must see the log, if the answers prove who leads (Raft §6.4, but
     * by what members say of their terms and not by heartbeats). All of them must have been made
     * after the read began.
     *
     * <p>A leader of a later term would have been elected by a majority, of which each member had
     * that term before it gave its vote. So if a majority knows of no later term, whatever was
     * acknowledged or read before is committed in this leader's log.
     *
     * @param answers by member
     */
    static Optional<Long> readIndex(Map<String, ReadIndexResponse> answers) {
        ReadIndexResponse leader = null;
        for (ReadIndexResponse answer : answers.values()) {
            if (answer.leads && (leader == null || answer.term > leader.term)) {
                leader = answer;
            }
        }
        return leader != null && leader.isConfirmedBy(answers)
                ? Optional.of(leader.committed)
                : Optional.empty();
    }

    private boolean isConfirmedBy(Map<String, ReadIndexResponse> answers) {
        for (Set<String> set : voters) {
            int confirmations = 0;
            for (String voter : set) {
                ReadIndexResponse answer = answers.get(voter);
                if (answer != null && answer.term <= term) {
                    confirmations++;
                }
            }
            if (confirmations <= set.size() / 2) {
                return false;
            }
        }
        return true;
    }

    Bytes encode() {
        var out = new ByteWriter(64).writeLong(term).writeByte(leads ? 1 : 0).writeLong(committed);
        out.writeSize(voters.size());
        for (Set<String> set : voters) {
            out.writeSize(set.size());
            set.forEach(id -> out.writeBytes(Bytes.utf8(id)));
        }
        return out.toBytes();
    }

    public static ReadIndexResponse decode(Bytes bytes) {
        var in = new ByteReader(bytes);
        long term = in.readLong();
        boolean leads = in.readByte() == 1;
        long committed = in.readLong();
        List<Set<String>> voters = new ArrayList<>();
        for (int sets = in.readCount(); sets > 0; sets--) {
            Set<String> set = new TreeSet<>();
            for (int ids = in.readCount(); ids > 0; ids--) {
                set.add(in.readBytes().toUtf8());
            }
            voters.add(set);
        }
        in.requireEnd();
        return new ReadIndexResponse(term, leads, committed, voters);
    }
}
