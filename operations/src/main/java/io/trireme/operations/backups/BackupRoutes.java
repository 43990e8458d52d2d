package io.trireme.operations.backups;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.JsonStream;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.protection.backup.BackupTransfer;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** The routes of one server's backups. They need no quorum, and a POST needs an administrator. */
public record BackupRoutes(ServerConfig config, Store store, ScheduledBackups scheduled)
        implements Feature {
    /** GET returns the {@link BackupInventory}. */
    public static final String BACKUPS = "/trireme/v1/backups";

    /** GET returns the {@link Schedule}. */
    public static final String SCHEDULE = BACKUPS + "/schedule";

    /** POST returns the {@link Preview} of a download. */
    public static final String PLAN = BACKUPS + "/plan";

    /**
     * POST returns a new backup as a {@link BackupTransfer}. No role that only reads can call it.
     */
    public static final String DOWNLOAD = BACKUPS + "/download";

    /**
     * POST returns the {@link KeyFile}. An administrator could also obtain it by joining a server.
     */
    public static final String RECOVERY_KEY = BACKUPS + "/recovery-key";

    private static final Logger log = LoggerFactory.getLogger(BackupRoutes.class);

    /** The content of {@code recovery.key}. */
    public record KeyFile(String text) {
        @Override
        public String toString() {
            return RecoveryKey.FILE_NAME;
        }
    }

    /**
     * The state of the scheduled backups.
     *
     * @param failing whether the last attempt failed
     */
    public record Schedule(boolean scheduled, boolean failing, Optional<Instant> last) {}

    /**
     * The store that a backup would copy now.
     *
     * @param inUseBytes includes the history, which a backup leaves out
     */
    public record Preview(String clusterId, long revision, long inUseBytes, boolean hasLeader) {}

    /** Serves these routes, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case BACKUPS, SCHEDULE, PLAN, DOWNLOAD, RECOVERY_KEY -> handle(request, user);
                    default -> others.handle(request, info, user);
                };
    }

    private ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        JsonRoute.requireNoBody(request);
        return switch (request.method() + " " + request.path()) {
            case "GET " + BACKUPS ->
                    JsonRoute.reply(() -> BackupInventory.read(config, scheduled.findOffSite()));
            case "GET " + SCHEDULE ->
                    JsonRoute.reply(() ->
                            new Schedule(
                                    scheduled.isScheduled(),
                                    scheduled.isFailing(),
                                    scheduled.findLast()));
            case "POST " + PLAN -> JsonRoute.reply(this::preview);
            case "POST " + DOWNLOAD ->
                    JsonStream.reply(stream -> BackupTransfer.send(config, store, stream));
            case "POST " + RECOVERY_KEY -> JsonRoute.reply(() -> recoveryKey(user));
            default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
        };
    }

    /** Fails if the keys cannot be sealed, so that a dry run reports it. */
    private Preview preview() throws IOException {
        var _ = RestorePoint.sealed(config);
        StoreStatus status = store.status();
        return new Preview(
                config.clusterId(),
                status.revision().value(),
                store.space().inUseBytes(),
                status.leader().isPresent());
    }

    private KeyFile recoveryKey(User user) throws IOException {
        RecoveryKey key = RecoveryKey.read(RecoveryKey.file(config.pkiDir()));
        log.atInfo()
                .addKeyValue("key", key.id())
                .addKeyValue("user", user.name())
                .log("sending the recovery key to an administrator");
        return new KeyFile(key.text());
    }
}
