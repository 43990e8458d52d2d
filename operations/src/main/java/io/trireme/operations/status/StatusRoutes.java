package io.trireme.operations.status;

import static java.util.Objects.requireNonNull;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.VersionOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * {@code GET /trireme/v1/status}: this server as it sees itself, from memory, so with or without a
 * quorum. {@code POST /trireme/v1/upgrade} raises the cluster version.
 */
public final class StatusRoutes implements ApiHandler {
    static final String STATUS = "/trireme/v1/status";

    private static final Logger log = LoggerFactory.getLogger(StatusRoutes.class);
    static final String UPGRADE = "/trireme/v1/upgrade";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final String name;
    private final Store store;
    private final ClusterObserver observer;
    private final List<Readiness> ready;
    private final Supplier<String> plaintextReason;

    public StatusRoutes(
            String name,
            Store store,
            ClusterMonitor monitor,
            List<Readiness> ready,
            Supplier<String> plaintextReason) {
        this.name = requireNonNull(name, "name");
        this.store = requireNonNull(store, "store");
        this.observer = monitor.observer();
        this.ready = List.copyOf(ready);
        this.plaintextReason = requireNonNull(plaintextReason, "plaintextReason");
    }

    @Override
    public ApiReply handle(ApiRequest request, RequestInfo info, User user) {
        if (request.path().equals(UPGRADE)) {
            if (!request.method().equals("POST")) {
                throw new ApiStatusException(ApiStatus.methodNotAllowed());
            }
            return reply(finishUpgrade());
        }
        if (!request.path().equals(STATUS)) {
            throw new ApiStatusException(
                    ApiStatus.notFound(new GroupResource("", "paths"), request.path()));
        }
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        return reply(status());
    }

    private ObjectNode finishUpgrade() {
        try {
            return switch (store.raiseClusterVersion()) {
                case VersionOutcome.Reached(var version) ->
                        JSON.createObjectNode().put("clusterVersion", version.value());
                case VersionOutcome.Rejected(var reason) ->
                        throw new ApiStatusException(
                                new ApiStatus(409, "Conflict", reason, Optional.empty()));
            };
        } catch (StoreException e) {
            log.atWarn().setCause(e).log("cannot raise the cluster version");
            throw new ApiStatusException(
                    new ApiStatus(
                            504,
                            "Timeout",
                            "whether the version was raised is unknown: " + e.getMessage(),
                            Optional.empty()));
        }
    }

    private static ApiReply reply(ObjectNode document) {
        return ApiReply.json(JSON.writeValueAsBytes(document));
    }

    private ObjectNode status() {
        var status = store.status();
        ObjectNode root = JSON.createObjectNode();
        root.put("name", name);
        root.put("pid", ProcessHandle.current().pid());
        String reason = notReadyReason();
        root.put("ready", reason.isEmpty());
        root.put("reason", reason);
        root.set("health", ReportExchange.toTree(observer.health()));
        root.put("version", ClusterVersion.CURRENT.value());
        root.put("clusterVersion", store.clusterVersion().value());
        root.put("secretsUnencrypted", plaintextReason.get());
        var activities = root.putArray("activities");
        store.activities().forEach(one -> activities.add(OwnReport.label(one)));
        root.putObject("raft")
                .put("role", status.role().name().toLowerCase(Locale.ROOT))
                .put("term", status.term())
                .put("leader", status.leader().orElse(""))
                .put("lastContactMillis", status.lastContact().toMillis())
                .put("appliedIndex", status.appliedIndex())
                .put("lag", status.lag())
                .put("revision", status.revision().value())
                .put("full", !store.space().alarms().isEmpty());
        var elected = root.putObject("leases");
        for (LeaseView one : observer.leases()) {
            elected.putObject(one.role())
                    .put("holder", one.lease().holder())
                    .put("lapsed", one.isLapsed())
                    .put("since", one.lease().since())
                    .put("renewed", one.lease().renewed())
                    .put("transitions", one.lease().transitions());
        }
        return root;
    }

    private String notReadyReason() {
        return ready.stream()
                .flatMap(one -> one.checks().entrySet().stream())
                .filter(check -> !check.getValue().isEmpty())
                .map(check -> check.getKey() + ": " + check.getValue())
                .collect(Collectors.joining("; "));
    }
}
