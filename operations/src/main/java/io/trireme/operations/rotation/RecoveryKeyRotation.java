package io.trireme.operations.rotation;

import io.trireme.apiserver.ApiHandler;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.operations.Action;
import io.trireme.operations.ClusterState;
import io.trireme.operations.Operation;
import io.trireme.operations.OperationKind;
import io.trireme.operations.OperationLoops;
import io.trireme.operations.Plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One server's part in replacing the recovery key. The new key travels in the envelopes of a CA
 * rotation, so nothing that the old key opens reveals it.
 */
public final class RecoveryKeyRotation implements Feature, OperationKind, OperationLoops.Observer {
    public static final String KIND = "rotate-recovery-key";

    private final Path pkiDir;
    private final RotationStore store;
    private final ServerSteps server;
    private final ClusterSteps cluster;

    private volatile boolean running;

    /** The id of this server's key if a restore has marked it as replaced. */
    private volatile Optional<String> retiredInUse = Optional.empty();

    // Owned by the thread that observes.
    private boolean checked;

    public RecoveryKeyRotation(CaRotation.Parts parts) {
        this.store = RotationStore.of(parts.store());
        this.pkiDir = parts.config().pkiDir();
        this.server = new ServerSteps(parts.config(), store, Optional::empty, parts.clock());
        this.cluster = new ClusterSteps(parts, store);
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Plan plan(Map<String, String> parameters, ClusterState machines) {
        return RotationPlans.replaceRecoveryKey(machines, cluster.archivesFirst(parameters));
    }

    @Override
    public Map<String, Action> actions() {
        return Map.of(
                RotationPlans.RECOVERY_PREPARE,
                server::prepareRecoveryKey,
                RotationPlans.ARCHIVE,
                _ -> cluster.archive(),
                RotationPlans.RECOVERY_GENERATE,
                server::generateRecoveryKey,
                RotationPlans.RECOVERY_REPLACE,
                server::replaceRecoveryKey,
                RotationPlans.RECOVERY_AWAIT_ARCHIVE,
                _ -> cluster.awaitArchive());
    }

    @Override
    public void observe(Optional<Operation> operation, boolean leader) throws IOException {
        Optional<Operation> own = operation.filter(one -> one.plan().kind().equals(KIND));
        running = own.filter(Operation::active).isPresent();
        // A restore precedes the server's start, so an idle server need not read the key again.
        if (!checked || retiredInUse.isPresent()) {
            checked = true;
            retiredInUse =
                    RecoveryKeys.findCurrent(pkiDir)
                            .map(RecoveryKey::id)
                            .filter(id ->
                                    store.isRetired(id)
                                            || Files.exists(RecoveryKeys.retiredFile(pkiDir, id)));
            retiredInUse.filter(id -> !store.isRetired(id)).ifPresent(store::putRetired);
        }
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return retiredInUse.stream()
                .map(id ->
                        Problem.warning(
                                "recovery-key-retired",
                                "a restore brought back the recovery key %s, which had been replaced and may have leaked"
                                        .formatted(id),
                                "trireme secrets rotate-recovery-key"))
                .toList();
    }

    /** Keeps servers from joining with the old key. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) -> {
            if (running) {
                CaRotation.rejectJoin(
                        request, "the recovery key is being replaced; join the server afterwards");
            }
            return others.handle(request, info, user);
        };
    }
}
