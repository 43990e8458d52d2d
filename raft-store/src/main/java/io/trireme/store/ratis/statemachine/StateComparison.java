package io.trireme.store.ratis.statemachine;

import io.trireme.store.core.Attestations;
import io.trireme.store.core.Command;
import io.trireme.store.core.Entry;
import io.trireme.store.core.HashReports;
import io.trireme.store.core.StateHead;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.MemberDiffersException;
import io.trireme.store.ratis.files.MemberRecord.Mark;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Compares this member's running hash with the others'. The applying thread calls it; only the
 * proposals run on threads of their own, one at a time: a point that is left out since the last
 * proposal is still on its way is made good by the next.
 *
 * <p>Its own hashes are those that were computed in this run on these rows, never those that the
 * log says this member once had: it may have got new rows since. The others' hashes are taken from
 * the log entries, because a state that differs may reject those entries.
 */
public final class StateComparison {
    private static final Logger LOG = LoggerFactory.getLogger(StateComparison.class);

    private final DataFolder folder;
    private final String self;
    private final BiConsumer<String, Boolean> onCompared;

    private final HashReports own = new HashReports(Attestations.INTERVAL);

    private final AtomicBoolean proposing = new AtomicBoolean();
    private volatile Consumer<Command.Attest> proposer = _ -> {};
    private volatile Supplier<Set<String>> voters;

    /**
     * @param onCompared receives whether a peer differs from a majority that includes this member
     */
    public StateComparison(
            StoreConfig config, DataFolder folder, BiConsumer<String, Boolean> onCompared) {
        this.onCompared = onCompared;
        this.folder = folder;
        this.self = config.self();
        this.voters = () -> config.peers().keySet();
    }

    /** From now on, this member's hashes are proposed. */
    public void proposeWith(Consumer<Command.Attest> proposer) {
        this.proposer = proposer;
    }

    /** From now on, a majority is one of these; while there are none, nothing is judged. */
    public void judgeBy(Supplier<Set<String>> voters) {
        this.voters = voters;
    }

    /** The rows were replaced by others. */
    void restart() {
        own.clear();
    }

    /**
     * After entries are written that stood together in the log.
     *
     * @param entries how many
     */
    void applied(StateHead head, int entries) {
        if (!Attestations.due(head, entries)) {
            return;
        }
        own.addOwn(head);
        var attest = new Command.Attest(self, head.entries(), head.hash());
        if (proposing.compareAndSet(false, true)) {
            Thread.ofVirtual().name("store-" + self + "-attest").start(() -> propose(attest));
        }
    }

    private void propose(Command.Attest attest) {
        try {
            proposer.accept(attest);
        } catch (RuntimeException e) {
            LOG.atDebug()
                    .addKeyValue("entries", attest.entries())
                    .setCause(e)
                    .log("cannot propose the state hash; skipping this comparison");
        } finally {
            proposing.set(false);
        }
    }

    /**
     * After entries are written, which may hold other members' hashes, or this one's.
     *
     * @throws MemberDiffersException if this member's state is not the majority's
     */
    void compare(List<Entry> entries) {
        for (Entry entry : entries) {
            for (Command command : entry.commands()) {
                if (command instanceof Command.Attest attest) {
                    own.add(attest).ifPresent(point -> compare(attest, point));
                }
            }
        }
    }

    private void compare(Command.Attest attest, HashReports.Point point) {
        Set<String> judges = voters.get();
        var reports = new TreeMap<>(point.reports());
        reports.keySet().retainAll(judges);
        if (Attestations.judge(reports, point.hash(), judges.size())
                instanceof Attestations.Differs) {
            var differs =
                    new MemberDiffersException(
                            "the state of member %s differs from the other members' after %d entries"
                                    .formatted(self, attest.entries()));
            folder.mark(Mark.DIFFERS, differs.getMessage());
            throw differs;
        }
        if (Collections.frequency(reports.values(), point.hash()) > judges.size() / 2) {
            reports.remove(self);
            reports.forEach((member, hash) -> onCompared.accept(member, hash != point.hash()));
        }
    }
}
