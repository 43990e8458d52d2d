package io.trireme.store.ratis.config;

import static java.util.Objects.requireNonNull;

import io.trireme.store.core.HistoryRetention;
import io.trireme.store.core.SpaceQuota;

import java.time.Duration;
import java.util.Optional;

/**
 * What a store may take and how much history it keeps; equal on all members, since whoever leads
 * acts by its own.
 *
 * @param versionDelay how long this member must have run before an upgraded cluster raises its
 *     version automatically; empty for never
 */
public record StoreUpkeep(
        SpaceQuota quota, HistoryRetention retention, Optional<Duration> versionDelay) {

    /** etcd's: 2 GiB, and nothing is compacted by itself before that nears. */
    public static final StoreUpkeep DEFAULT =
            new StoreUpkeep(SpaceQuota.DEFAULT, new HistoryRetention.Everything());

    public StoreUpkeep {
        requireNonNull(quota, "quota");
        requireNonNull(retention, "retention");
        requireNonNull(versionDelay, "versionDelay");
    }

    public StoreUpkeep(SpaceQuota quota, HistoryRetention retention) {
        this(quota, retention, Optional.of(Duration.ofMinutes(10)));
    }
}
