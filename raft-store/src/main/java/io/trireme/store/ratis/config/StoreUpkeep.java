package io.trireme.store.ratis.config;

import static java.util.Objects.requireNonNull;

import io.trireme.store.core.HistoryRetention;
import io.trireme.store.core.SpaceQuota;

import java.time.Duration;
import java.util.Optional;

/**
 * A store's quota and history retention. Use the same values on all members, because the leader
 * applies its own.
 *
 * @param versionDelay how long this member must have run before an upgraded cluster raises its
 *     version automatically; empty for never
 * @param repair how this member replaces itself if its data is damaged or lost; empty for never
 */
public record StoreUpkeep(
        SpaceQuota quota,
        HistoryRetention retention,
        Optional<Duration> versionDelay,
        Optional<StoreRepair> repair) {

    /** The defaults of etcd: a quota of 2 GiB, and no automatic compaction until usage nears it. */
    public static final StoreUpkeep DEFAULT =
            new StoreUpkeep(SpaceQuota.DEFAULT, new HistoryRetention.Everything());

    public StoreUpkeep {
        requireNonNull(quota, "quota");
        requireNonNull(retention, "retention");
        requireNonNull(versionDelay, "versionDelay");
        requireNonNull(repair, "repair");
    }

    public StoreUpkeep(
            SpaceQuota quota, HistoryRetention retention, Optional<Duration> versionDelay) {
        this(quota, retention, versionDelay, Optional.empty());
    }

    public StoreUpkeep(SpaceQuota quota, HistoryRetention retention) {
        this(quota, retention, Optional.of(Duration.ofMinutes(10)));
    }
}
