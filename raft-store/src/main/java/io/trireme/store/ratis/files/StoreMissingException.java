package io.trireme.store.ratis.files;

import io.trireme.store.ratis.config.StoreConfig;

/** The refusal of a member without data to found a cluster that has existed before. */
public final class StoreMissingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StoreMissingException(StoreConfig config) {
        super(
                ("%s has no store%s, but cluster %s has run before, so starting would create a second one."
                                + " If a disk is not mounted there, mount it and start again."
                                + " If another server has the data, run `trireme recover` there unless it has a quorum, then `trireme leave --force` here, and join again."
                                + " If all data is lost, restore a backup with `trireme init --restore` or `trireme backup restore`."
                                + " To begin an empty cluster, set a new cluster-id")
                        .formatted(
                                config.dataFolder(),
                                config.peers().size() > 1
                                        ? ", nor has any server that responds"
                                        : "",
                                config.clusterId()));
    }
}
