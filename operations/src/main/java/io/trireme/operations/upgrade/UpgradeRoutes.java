package io.trireme.operations.upgrade;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.Operation;
import io.trireme.operations.Operations;
import io.trireme.operations.Progress;
import io.trireme.store.Bytes;
import io.trireme.store.Operation.Put;
import io.trireme.store.Store;
import io.trireme.store.Transaction;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Optional;

/** The routes that {@link UpgradeClient} calls. RBAC lets nodes call those below {@code tasks}. */
record UpgradeRoutes(
        ServerConfig config, Store store, Operations operations, PackageCache packages) {
    static final String MACHINE = "/trireme/v1/upgrade/machine";
    static final String UPLOAD = "/trireme/v1/upgrade/package";
    static final String DOWNLOAD = "/trireme/v1/operations/tasks/package";
    static final String PROBE = "/trireme/v1/operations/tasks/probe";

    /**
     * A field beside the facts, without which the command of 0.4.0 gives a server only one package.
     */
    private static final String SEVERAL_PACKAGES = "severalPackages";

    private static final String FINISH = "/trireme/v1/upgrade";
    private static final Bytes PROBE_KEY = Bytes.utf8("/trireme/upgrade/probe");

    record Uploaded(boolean complete) {}

    record Download(String sha256, long offset) {}

    /**
     * @param wentBack why the machine has returned to its old build; empty if it has not
     */
    record Probe(String operation, String wentBack) {}

    record Probed(boolean active) {}

    ApiHandler before(ApiHandler others) {
        return (request, info, user) -> {
            if (request.path().equals(FINISH) && findUpgrade().isPresent()) {
                throw conflict(
                        "an upgrade is in progress, and raises the version as its last step");
            }
            return switch (request.path()) {
                case MACHINE, UPLOAD, PROBE -> JsonRoute.reply(() -> handle(request, user));
                case DOWNLOAD -> download(JsonRoute.body(request, Download.class));
                default -> others.handle(request, info, user);
            };
        };
    }

    private Object handle(ApiRequest request, User user) throws IOException {
        return switch (request.method() + " " + request.path()) {
            case "GET " + MACHINE ->
                    JsonMapper.shared()
                            .<ObjectNode>valueToTree(MachineFacts.read(config.dataDir()))
                            .put(SEVERAL_PACKAGES, true);
            case "POST " + UPLOAD -> upload(request);
            case "POST " + PROBE -> probe(JsonRoute.body(request, Probe.class), user);
            default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
        };
    }

    private Uploaded upload(ApiRequest request) throws IOException {
        if (findUpgrade().isPresent()) {
            throw conflict("another upgrade is in progress");
        }
        try {
            return new Uploaded(
                    packages.write(
                            request.query().text("sha256"),
                            number(request, "size"),
                            number(request, "offset"),
                            request.body(),
                            List.of(request.query().text("keep").split(",", -1))));
        } catch (FileSystemException e) {
            throw conflict(config.name() + " cannot keep the package beside its data-dir: " + e);
        }
    }

    private static long number(ApiRequest request, String name) {
        String text = request.query().text(name);
        if (!text.matches("[0-9]{1,18}")) {
            throw new ApiStatusException(ApiStatus.badRequest(name + " must be a number"));
        }
        return Long.parseLong(text);
    }

    private ApiReply download(Download part) {
        try {
            return new ApiReply.Full(
                    200,
                    HttpHeaders.of("Content-Type", "application/octet-stream"),
                    packages.read(part.sha256(), part.offset()));
        } catch (RejectedException | ConfigException e) {
            throw conflict(e.getMessage());
        } catch (IOException e) {
            throw new ApiStatusException(ApiStatus.unavailable(e.toString()));
        }
    }

    /** A worker only learns that the server responds. It neither writes nor aborts. */
    private Probed probe(Probe probe, User user) {
        boolean worker = NodeIdentity.findName(user).isPresent();
        if (!worker) {
            var put = new Put(PROBE_KEY, Bytes.utf8(config.name()));
            var _ = store.commitOverQuota(new Transaction(List.of(), List.of(put), List.of()));
        }
        Optional<Progress> progress =
                operations
                        .findConfirmed()
                        .filter(one -> one.active() && one.header().id().equals(probe.operation()))
                        .map(Operation::progress);
        if (!worker
                && !probe.wentBack().isEmpty()
                && progress.filter(now -> now.phase() == Progress.Phase.RUNNING && !now.aborting())
                        .isPresent()) {
            operations.control(Operations.Control.ABORT, config.name() + ": " + probe.wentBack());
        }
        return new Probed(progress.isPresent());
    }

    private Optional<Operation> findUpgrade() {
        return operations
                .find()
                .filter(one -> one.active() && one.plan().kind().equals(Upgrade.KIND));
    }

    private static ApiStatusException conflict(String message) {
        return new ApiStatusException(ApiStatus.bare(409, "Conflict", message));
    }
}
