package io.trireme.protection.archive;

import io.trireme.config.ServerConfig;
import io.trireme.protection.timeline.Timeline;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * The parts of a server that its archive's threads share.
 *
 * @param store the store without decryption
 * @param purgeFloor no file may hold anything older
 */
record ArchiveParts(
        ServerConfig config,
        Store store,
        LocalArchive files,
        FullBackups fulls,
        Sealer sealer,
        Heartbeats heartbeats,
        Supplier<Revision> purgeFloor,
        InstantSource clock,
        Storage.Opener offSite) {
    Continuity continuity() {
        return new Continuity(new Timeline(store, config.clusterId()), files, sealer);
    }
}
