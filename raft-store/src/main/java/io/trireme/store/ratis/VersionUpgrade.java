package io.trireme.store.ratis;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Members.Member;
import io.trireme.store.StoreActivity;
import io.trireme.store.StoreException;
import io.trireme.store.VersionOutcome;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.ratis.membership.VersionPlan;
import io.trireme.store.ratis.transport.MemberVersion;

import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Raises the cluster version, on the leader. Every member is asked right before the command is
 * proposed, since any of them may have been rolled back, and the membership is frozen meanwhile.
 *
 * <p>The exception is the {@link #convert conversion} of data below {@link ClusterVersion#OLDEST}.
 */
final class VersionUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(VersionUpgrade.class);

    private final RaftMember member;
    private final Supplier<ClusterVersion> version;
    private final Function<Command, CommandOutcome> proposer;
    private volatile BooleanSupplier held = () -> false;

    /** Used by the loop's thread alone. */
    private boolean conversionBlocked;

    VersionUpgrade(
            RaftMember member,
            Supplier<ClusterVersion> version,
            Function<Command, CommandOutcome> proposer) {
        this.member = member;
        this.version = version;
        this.proposer = proposer;
    }

    /** Starts raising the version when that is due. The thread ends at this build's version. */
    BackgroundLoop watch(String self, Consumer<Throwable> onFault) {
        long started = System.nanoTime();
        return MemberLoops.startPaced(
                "store-" + self + "-version",
                VersionPlan.PAUSE_MIN,
                () -> {
                    raiseIfDue(self);
                    convert();
                    return VersionPlan.findPause(
                                    version.get(), Duration.ofNanos(System.nanoTime() - started))
                            .orElse(Step.LAST);
                },
                onFault);
    }

    void holdWhile(BooleanSupplier condition) {
        held = condition;
    }

    private void raiseIfDue(String self) {
        if (version.get().isAtLeast(ClusterVersion.CURRENT) || !member.leadership().leads()) {
            return;
        }
        try {
            MemberVersion own = member.rpc().versions().report(self);
            if (!own.settled() && !own.founder()) {
                return;
            }
            List<Member> members = member.members().all();
            VersionPlan plan = askAll(members);
            if (plan.isDue(version.get()) && (plan.isNew() || !held.getAsBoolean())) {
                raise(members, plan.target());
            }
        } catch (IOException | StoreException e) {
            LOG.atDebug().setCause(e).log("cluster version not raised; will retry");
        }
    }

    /**
     * Raises older data, and the empty state of a new cluster, to {@link ClusterVersion#OLDEST}. It
     * goes through the log, so that members of either build keep the same state. The store serves
     * nothing before, so it ignores holds and delays, and needs only a quorum: every build that may
     * run beside this one supports that version.
     */
    private void convert() {
        if (version.get().isAtLeast(ClusterVersion.OLDEST)) {
            return;
        }
        try {
            Optional<String> leader = member.channel().leader().map(RaftPeerId::toString);
            List<Member> voters =
                    member.members().all().stream().filter(one -> !one.learner()).toList();
            List<String> ids = voters.stream().map(Member::id).toList();
            if (leader.filter(ids::contains).isEmpty()) {
                return;
            }
            var plan = ask(voters, new TreeMap<>());
            // A leader of 0.4.0 can run at the old version, so its followers must propose.
            MemberVersion leaders = plan.members().get(leader.orElseThrow());
            if (!member.leadership().leads()
                    && leaders != null
                    && leaders.oldest().isAtLeast(ClusterVersion.OLDEST)) {
                return;
            }
            if (plan.hasQuorumFor(ClusterVersion.OLDEST, ids)) {
                var _ = propose(ClusterVersion.OLDEST);
            } else if (!conversionBlocked) {
                conversionBlocked = true;
                LOG.atWarn()
                        .addKeyValue("version", version.get())
                        .addKeyValue("responding", plan.members().keySet())
                        .log(
                                "the stored cluster version is too low to serve; waiting until a majority of the servers runs release 0.4.0 or later");
            }
        } catch (IOException | StoreException e) {
            LOG.atDebug().setCause(e).log("stored data not converted; will retry");
        }
    }

    /**
     * @param failures gets the reason of each member that does not respond
     */
    private VersionPlan ask(List<Member> members, SortedMap<String, String> failures) {
        var reports = new TreeMap<String, MemberVersion>();
        for (Member one : members) {
            try {
                reports.put(one.id(), member.rpc().versions().ask(one.id(), one.address()));
            } catch (IOException e) {
                failures.put(one.id(), e.getMessage());
            }
        }
        return new VersionPlan(reports);
    }

    /** Raises the version without waiting for it to be due. */
    VersionOutcome finish() {
        if (version.get().isAtLeast(ClusterVersion.CURRENT)) {
            return new VersionOutcome.Reached(version.get());
        }
        if (!member.leadership().leads()) {
            return new VersionOutcome.Rejected("this member is not the Raft leader");
        }
        try {
            List<Member> members = member.members().all();
            VersionPlan plan = askAll(members);
            if (!plan.onTrial().isEmpty()) {
                return new VersionOutcome.Rejected(
                        "these members run a build that is not installed: "
                                + String.join(", ", plan.onTrial())
                                + "; let `trireme upgrade apply` finish, or repeat it");
            }
            List<String> old = plan.olderThan(ClusterVersion.CURRENT);
            return old.isEmpty()
                    ? raise(members, ClusterVersion.CURRENT)
                    : new VersionOutcome.Rejected(
                            "upgrade these members first: " + String.join(", ", old));
        } catch (IOException e) {
            return new VersionOutcome.Rejected(e.getMessage());
        }
    }

    private VersionPlan askAll(List<Member> members) throws IOException {
        if (members.isEmpty()) {
            throw new IOException("this member is stopping");
        }
        var failures = new TreeMap<String, String>();
        VersionPlan plan = ask(members, failures);
        if (!failures.isEmpty()) {
            throw new IOException(
                    "the version of member %s is unknown (%s); bring it back or remove it"
                            .formatted(failures.firstKey(), failures.firstEntry().getValue()));
        }
        return plan;
    }

    private VersionOutcome raise(List<Member> asked, ClusterVersion target) {
        var changing = new VersionOutcome.Rejected("a membership change is in progress");
        if (member.activities().contains(StoreActivity.MEMBERSHIP_CHANGE)) {
            return changing;
        }
        return member.rpc()
                .changes()
                .whileFrozen(
                        () -> member.members().all().equals(asked) ? propose(target) : changing)
                .orElse(changing);
    }

    private VersionOutcome propose(ClusterVersion target) {
        CommandOutcome outcome = proposer.apply(new Command.RaiseVersion(target)).requireAnswer();
        return new VersionOutcome.Reached(((CommandOutcome.VersionRaised) outcome).version());
    }
}
