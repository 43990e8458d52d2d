package io.trireme.store.ratis;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.HistoryAge;
import io.trireme.store.core.RowView;
import io.trireme.store.core.SpaceQuota;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.leader.Proposer;
import io.trireme.store.ratis.rows.RocksRows;
import io.trireme.store.ratis.statemachine.RisingNumber;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * On the leader, gives up history that need not stay, and raises and ends the alarm of the quota,
 * by commands in the log. Every member notes how old its history is, so that a new leader knows.
 * Between two rounds the quota may be passed by what is written in {@value #ROUND_MILLIS} ms.
 */
record SpaceWatch(
        String self,
        RocksRows rows,
        SpaceQuota quota,
        HistoryAge history,
        BooleanSupplier leads,
        Consumer<Command> proposer) {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceWatch.class);
    private static final long ROUND_MILLIS = 100;

    /** Without new entries, history still ages, and a failed proposal must be repeated. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(1);

    /**
     * @param onFault told when the watch ends by a fault; a member without it must not go on
     */
    static BackgroundLoop start(
            StoreConfig config,
            RocksRows rows,
            RisingNumber applied,
            BooleanSupplier leads,
            Consumer<Command> proposer,
            Consumer<Throwable> onFault) {
        var watch =
                new SpaceWatch(
                        config.self(),
                        rows,
                        config.upkeep().quota(),
                        new HistoryAge(config.upkeep().retention()),
                        leads,
                        proposer);
        return MemberLoops.start(
                "store-" + config.self() + "-space",
                Duration.ofMillis(ROUND_MILLIS),
                () -> {
                    long seen = applied.value();
                    watch.round();
                    var _ = applied.await(seen + 1, IDLE_MAX.toNanos());
                },
                onFault);
    }

    /** Proposes as {@link SpaceQuota#planOverQuota} says; on any member. */
    static CommandOutcome proposeOverQuota(
            SpaceQuota quota, SpaceQuota.Holding holding, Command write, Proposer proposer) {
        List<Command> commands = quota.planOverQuota(holding, write);
        List<CommandOutcome> outcomes = proposer.proposeAll(commands);
        if (commands.getLast().equals(write)
                && outcomes.contains(new CommandOutcome.AlarmSet(true))) {
            logCleared(quota, holding);
        }
        return outcomes.get(commands.indexOf(write)).requireAnswer();
    }

    private static void logCleared(SpaceQuota quota, SpaceQuota.Holding holding) {
        LOG.atWarn()
                .addKeyValue("in-use-bytes", holding.space().inUseBytes())
                .addKeyValue("quota-bytes", quota.bytes())
                .log("store is below its quota again; accepting writes");
    }

    private void round() {
        SpaceQuota.Holding holding;
        try (RowView view = rows.view()) {
            holding = SpaceQuota.Holding.read(view);
        }
        Optional<Revision> old = history.planFloor(System.nanoTime(), holding.head());
        if (!leads.getAsBoolean()) {
            return;
        }
        try {
            for (Command command : quota.planAlarms(holding, self)) {
                propose(command, holding);
            }
            quota.planFloor(holding)
                    .or(() -> old)
                    .ifPresent(floor -> propose(new Command.Compact(floor), holding));
        } catch (StoreException e) {
            LOG.atDebug().setCause(e).log("space maintenance failed; will retry");
        }
    }

    private void propose(Command command, SpaceQuota.Holding holding) {
        proposer.accept(command);
        switch (command) {
            case Command.RaiseAlarm _ ->
                    LOG.atWarn()
                            .addKeyValue("in-use-bytes", holding.space().inUseBytes())
                            .addKeyValue("quota-bytes", quota.bytes())
                            .log(
                                    "store quota reached; rejecting writes until you delete objects or raise quota-backend-bytes");
            case Command.DisarmAlarm _ -> logCleared(quota, holding);
            default ->
                    LOG.atDebug()
                            .addKeyValue("command", command)
                            .addKeyValue("revision", holding.head().revision())
                            .log("history compacted");
        }
    }
}
