package io.trireme.deploy.status;

import static java.util.Objects.requireNonNull;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.object.FenceTokens;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.VersionOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * {@code GET /trireme/v1/…}: {@code status}, this server as it sees itself; {@code leaders} and
 * {@code members}, the cluster as it sees it. All from memory, so that each server answers without
 * a quorum too, and says so. Guarded by RBAC as non-resource paths: the ClusterRole {@code
 * trireme:operator} may read them. {@code POST /trireme/v1/upgrade} raises the cluster version.
 */
public final class StatusRoutes implements ApiHandler {
    static final String STATUS = "/trireme/v1/status";

    private static final Logger log = LoggerFactory.getLogger(StatusRoutes.class);
    private static final String LEADERS = "/trireme/v1/leaders";
    static final String UPGRADE = "/trireme/v1/upgrade";
    static final String MEMBERS = "/trireme/v1/members";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final String name;
    private final Store store;
    private final ElectedLeases leases;
    private final FenceTokens tokens;
    private final List<Readiness> ready;
    private final Supplier<String> plaintextReason;
    private final InstantSource clock;

    public StatusRoutes(
            String name,
            Store store,
            ObjectReader objects,
            List<Readiness> ready,
            Supplier<String> plaintextReason,
            InstantSource clock) {
        this.name = requireNonNull(name, "name");
        this.store = requireNonNull(store, "store");
        this.leases = new ElectedLeases(objects);
        this.tokens = new FenceTokens(store);
        this.ready = List.copyOf(ready);
        this.plaintextReason = requireNonNull(plaintextReason, "plaintextReason");
        this.clock = requireNonNull(clock, "clock");
    }

    @Override
    public ApiReply handle(ApiRequest request, RequestInfo info, User user) {
        if (request.path().equals(UPGRADE)) {
            if (!request.method().equals("POST")) {
                throw new ApiStatusException(ApiStatus.methodNotAllowed());
            }
            return reply(finishUpgrade());
        }
        ObjectNode document =
                switch (request.path()) {
                    case STATUS -> status();
                    case LEADERS ->
                            LeadershipDocuments.leaders(
                                    name,
                                    store.status(),
                                    leases.byRole(),
                                    this::token,
                                    clock.instant());
                    case MEMBERS ->
                            LeadershipDocuments.members(
                                    name, store.status(), store.members().all(), clock.instant());
                    case String path ->
                            throw new ApiStatusException(
                                    ApiStatus.notFound(new GroupResource("", "paths"), path));
                };
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        return reply(document);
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
        return new ApiReply.Full(
                200,
                HttpHeaders.of("Content-Type", "application/json"),
                JSON.writeValueAsBytes(document));
    }

    /** A member that starts or stops has none to read, and the rest is worth telling. */
    private Optional<Revision> token(String lease) {
        try {
            return tokens.find(ElectedLeases.NAMESPACE, lease);
        } catch (StoreException e) {
            log.atDebug().addKeyValue("lease", lease).setCause(e).log("token cannot be read");
            return Optional.empty();
        }
    }

    private ObjectNode status() {
        var status = store.status();
        ObjectNode root = JSON.createObjectNode();
        root.put("name", name);
        root.put("pid", ProcessHandle.current().pid());
        String reason = notReadyReason();
        root.put("ready", reason.isEmpty());
        root.put("reason", reason);
        root.put("version", ClusterVersion.CURRENT.value());
        root.put("clusterVersion", store.clusterVersion().value());
        root.put("secretsUnencrypted", plaintextReason.get());
        var activities = root.putArray("activities");
        store.activities()
                .forEach(
                        one ->
                                activities.add(
                                        one.name().toLowerCase(Locale.ROOT).replace('_', '-')));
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
        Instant now = clock.instant();
        leases.byRole()
                .forEach(
                        (role, lease) ->
                                elected.putObject(role)
                                        .put("holder", lease.holder())
                                        .put("lapsed", lease.isLapsed(now))
                                        .put("since", lease.since())
                                        .put("renewed", lease.renewed())
                                        .put("transitions", lease.transitions()));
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
