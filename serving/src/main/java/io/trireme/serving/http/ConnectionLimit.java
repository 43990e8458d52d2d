package io.trireme.serving.http;

import io.netty.channel.Channel;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The limit on a port's connections, shared fairly between source addresses. At the limit, a new
 * connection replaces the oldest one of the address that has the most. A fixed share per address
 * would not do, because a masqueraded pod can have the address of a server. Any thread may call it.
 */
public final class ConnectionLimit {
    private final int max;

    // Guarded by this.
    private final Set<Channel> open = new HashSet<>();
    private final Map<InetAddress, SequencedSet<Channel>> replaceable = new HashMap<>();
    private final Map<Channel, InetAddress> sources = new HashMap<>();

    public ConnectionLimit(int max) {
        this.max = max;
    }

    /** The result of {@link #admit}. */
    public enum Outcome {
        ADMITTED,
        REPLACED_ANOTHER,
        /** No connection could be replaced. The caller closes the new one. */
        REJECTED
    }

    /**
     * Counts a connection until it closes.
     *
     * @param pinned whether it is {@linkplain #pin pinned} from the start
     */
    public Outcome admit(Channel channel, boolean pinned) {
        Outcome outcome;
        synchronized (this) {
            outcome = open.size() < max ? Outcome.ADMITTED : replaceOne();
            if (outcome == Outcome.REJECTED) {
                return outcome;
            }
            open.add(channel);
            if (!pinned && channel.remoteAddress() instanceof InetSocketAddress peer) {
                sources.put(channel, peer.getAddress());
                replaceable
                        .computeIfAbsent(peer.getAddress(), _ -> new LinkedHashSet<>())
                        .add(channel);
            }
        }
        var _ = channel.closeFuture().addListener(_ -> remove(channel));
        return outcome;
    }

    /** Exempts a connection from being replaced. */
    synchronized void pin(Channel channel) {
        InetAddress source = sources.remove(channel);
        if (source != null) {
            replaceable.compute(
                    source, (_, own) -> own.remove(channel) && own.isEmpty() ? null : own);
        }
    }

    private synchronized void remove(Channel channel) {
        pin(channel);
        open.remove(channel);
    }

    private Outcome replaceOne() {
        var largest = replaceable.values().stream().max(Comparator.comparingInt(Set::size));
        if (largest.isEmpty()) {
            return Outcome.REJECTED;
        }
        Channel oldest = largest.get().getFirst();
        remove(oldest);
        oldest.eventLoop().execute(() -> closeAtOnce(oldest));
        return Outcome.REPLACED_ANOTHER;
    }

    /** Skips the handlers, whose graceful close would keep the descriptor open for seconds. */
    static void closeAtOnce(Channel channel) {
        var first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }
}
