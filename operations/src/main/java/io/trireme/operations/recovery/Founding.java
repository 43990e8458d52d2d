package io.trireme.operations.recovery;

import com.codahale.metrics.MetricRegistry;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.store.StoreSettings;
import io.trireme.operations.join.PeerMarker;
import io.trireme.protection.backup.BackupDirectory;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Revision;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.files.StoreMissingException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The record, outside the data directory, that a server's cluster exists. An empty data directory
 * then means a missing disk, and founds no cluster. A restored cluster has a new id, so an older
 * record does not apply to it.
 */
public record Founding(ServerConfig config) {
    private static final Logger log = LoggerFactory.getLogger(Founding.class);

    /**
     * @throws ConfigException if the server would found its cluster a second time
     */
    public RatisStore openStore(MetricRegistry metrics) {
        try {
            return hasHappened()
                    ? RatisStore.reopen(
                            new KnownPeers(config).addTo(StoreSettings.of(config)), metrics)
                    : RatisStore.open(StoreSettings.of(config), metrics);
        } catch (StoreMissingException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    /** The record may be missing, as in a read-only pki-dir, so other traces count too. */
    public boolean hasHappened() {
        return (Files.exists(file()) ? isRecorded() : Files.exists(PeerMarker.file(config)))
                || hasBackups();
    }

    /** Creates the server's store from a restore point. The cluster exists from then on. */
    public void restore(RestorePoint point, Revision first) throws IOException {
        point.installData(config, first);
        record();
    }

    /** Records the cluster once this server has been part of a quorum, or was given its data. */
    public void record() {
        try {
            if (Files.notExists(file()) || !isRecorded()) {
                Durable.write(file(), config.clusterId() + "\n");
            }
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("file", file())
                    .addKeyValue("reason", e)
                    .log(
                            "cannot record that the cluster exists; only backups will reveal a missing data disk");
        }
    }

    /** An unreadable record counts, so it stops only a server that has no data. */
    private boolean isRecorded() {
        try {
            return Files.readString(file()).strip().equals(config.clusterId().strip());
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("file", file())
                    .addKeyValue("reason", e)
                    .log("cannot read the record of the cluster; delete it to get a new one");
            return true;
        }
    }

    /** A backup disk that fails must not stop the server. */
    private boolean hasBackups() {
        try {
            return new BackupDirectory(config).hasOwnFiles();
        } catch (IOException e) {
            log.atWarn().addKeyValue("reason", e).log("cannot list earlier backups");
            return false;
        }
    }

    private Path file() {
        return config.pkiDir().resolve(config.name() + "-founded");
    }
}
