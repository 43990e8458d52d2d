package io.trireme.node.liveness;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The nodes in an order on which all agents agree. It is the order of the names' hashes, because
 * nodes with similar names often share a rack and fail together.
 */
final class Ring {
    /** Three hops reach 8,000 nodes. */
    static final int FANOUT = 20;

    private final List<Peer> peers;
    private final Map<String, Integer> positions = new HashMap<>();

    Ring(Collection<Peer> members) {
        record Hashed(long hash, Peer peer) {}
        peers =
                members.stream()
                        .map(peer -> new Hashed(hash(peer.name()), peer))
                        .sorted(
                                Comparator.comparingLong(Hashed::hash)
                                        .thenComparing(one -> one.peer().name()))
                        .map(Hashed::peer)
                        .toList();
        peers.forEach(peer -> positions.put(peer.name(), positions.size()));
    }

    private static long hash(String name) {
        return Hashing.farmHashFingerprint64().hashString(name, UTF_8).asLong();
    }

    int size() {
        return peers.size();
    }

    /** The position may be past the end, and then wraps around. */
    Peer at(int position) {
        return peers.get(position % peers.size());
    }

    /** Returns -1 if no member has this name. */
    int position(String name) {
        return positions.getOrDefault(name, -1);
    }

    /** Returns -1 also if the member of this name has another address. */
    int position(Peer peer) {
        int position = position(peer.name());
        return position >= 0 && at(position).equals(peer) ? position : -1;
    }

    /**
     * The nodes to which a member passes hints. These edges form a generalized de Bruijn graph:
     * every node has {@link #FANOUT} senders, and a hint from any node reaches all others in a
     * logarithmic number of hops.
     */
    List<Peer> hintReceivers(int position) {
        return IntStream.range(0, Math.min(FANOUT, size()))
                .mapToObj(i -> at(position * FANOUT + i))
                .filter(peer -> !peer.equals(at(position)))
                .toList();
    }
}
