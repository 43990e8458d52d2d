package io.trireme.operations.rotation;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.apiserver.server.PublicFiles;
import io.trireme.client.ApiClient;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.OffSiteKeyUpload;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.operations.Action;
import io.trireme.operations.ClusterState;
import io.trireme.operations.Operation;
import io.trireme.operations.OperationKind;
import io.trireme.operations.OperationLoops;
import io.trireme.operations.Plan;
import io.trireme.operations.Task;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.certificates.CertificateRoutes;
import io.trireme.operations.join.JoinApi;
import io.trireme.store.Store;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One server's part in CA rotations: the kind of operation, its routes and its status. */
public final class CaRotation implements Feature, OperationKind, OperationLoops.Observer {
    private static final int PODS_MAX = 200;
    private static final int NAMED_MAX = 10;

    private final Parts parts;
    private final RotationStore store;
    private final ServerSteps server;
    private final ClusterSteps cluster;
    private final OldKeyUsers users;
    private final MissedRotation missed;

    /** The action of the rotation in progress; empty if none is. */
    private volatile Optional<String> action = Optional.empty();

    private volatile boolean observed;

    /**
     * @param admin blocks until the API server is open
     */
    public record Parts(
            ServerConfig config,
            Store store,
            CertificateRotation certificates,
            ObjectReader objects,
            BooleanSupplier hasOffSite,
            OffSiteKeyUpload archive,
            Supplier<ApiClient> admin,
            InstantSource clock) {}

    public CaRotation(Parts parts) {
        this.parts = parts;
        this.store = RotationStore.of(parts.store());
        this.server =
                new ServerSteps(parts.config(), store, parts.certificates()::reload, parts.clock());
        this.missed = new MissedRotation(parts.config(), store, server, parts.clock());
        this.cluster = new ClusterSteps(parts, store);
        this.users = new OldKeyUsers(parts.config().name(), store, parts.clock());
    }

    @Override
    public String name() {
        return RotationPlans.KIND;
    }

    @Override
    public Plan plan(Map<String, String> parameters, ClusterState machines) throws IOException {
        Optional<String> obstacle = server.findObstacle();
        if (obstacle.isPresent()) {
            throw new RejectedException(obstacle.get());
        }
        store.catchUp();
        boolean force = parameters.containsKey(RotationPlans.FORCE);
        boolean pending = findPending().isPresent();
        if (!parameters.containsKey(RotationPlans.FINISH)) {
            if (pending && !force) {
                throw new ConfigException(
                        "the last CA rotation awaits its finish; pass --force to replace its keys too");
            }
            return RotationPlans.rotate(machines, cluster.archivesFirst(parameters));
        }
        if (!pending) {
            throw new ConfigException(
                    "no CA rotation awaits its finish; run `trireme certificates rotate-ca` first");
        }
        // After a finish that was abandoned, the nodes' annotations may be ahead of this server.
        List<String> lockedOut =
                force || !bundle().awaitsFinish()
                        ? List.of()
                        : oldNodes().stream()
                                .filter(RotationReport.OldNode::ready)
                                .map(RotationReport.OldNode::name)
                                .toList();
        if (!lockedOut.isEmpty()) {
            throw new RejectedException(
                    "Ready nodes still have old certificates, and would be locked out: %s%s; renew them, or pass --force"
                            .formatted(
                                    String.join(", ", lockedOut.stream().limit(NAMED_MAX).toList()),
                                    lockedOut.size() > NAMED_MAX ? " and others" : ""));
        }
        return RotationPlans.finish(machines, server.signersDigest());
    }

    @Override
    public Map<String, Action> actions() {
        var actions = new TreeMap<String, Action>();
        actions.put(RotationPlans.PREPARE, server::prepare);
        actions.put(RotationPlans.GENERATE, server::generate);
        actions.put(RotationPlans.TRUST_BOTH, server::trustBoth);
        actions.put(RotationPlans.TRUST_OLD, server::trustOld);
        actions.put(RotationPlans.SIGN_NEW, server::signNew);
        actions.put(RotationPlans.SIGN_OLD, server::signOld);
        actions.put(RotationPlans.CHECK, server::check);
        actions.put(RotationPlans.DROP, _ -> server.drop());
        actions.put(RotationPlans.ARCHIVE, _ -> cluster.archive());
        actions.put(RotationPlans.PUBLISH, cluster::publish);
        actions.put(RotationPlans.AWAIT_NODES, cluster::awaitNodes);
        actions.put(RotationPlans.BEGIN_COUNTING, cluster::beginCounting);
        actions.put(
                RotationPlans.REPLACE_TOKENS,
                attempt -> cluster.replaceTokens(attempt, findPending()));
        actions.put(
                RotationPlans.FORGET,
                _ -> {
                    store.putFinished(bundle().signerPem());
                    store.deleteAll();
                });
        return actions;
    }

    @Override
    public void observe(Optional<Operation> operation, boolean leader) throws IOException {
        Optional<Operation> own = operation.filter(one -> one.plan().kind().equals(name()));
        action = own.flatMap(Operation::findTask).map(Task::action);
        observed = true;
        boolean rotating =
                own.filter(one -> one.active() && RotationPlans.isFirstHalf(one.plan()))
                        .isPresent();
        users.sync(bundle().awaitsFinish() && !rotating ? findPending() : Optional.empty());
        if (action.isEmpty()) {
            server.repeatFinish(bundle());
        }
        if (operation.filter(Operation::active).isEmpty()) {
            server.deleteSaved(operation.map(ended -> ended.header().id()));
        }
        if (action.isEmpty()) {
            missed.sync(bundle());
        }
    }

    /** The files tell of a rotation whose record is missing, as after an abandoned operation. */
    private Optional<RotationStore.Pending> findPending() {
        CaBundle bundle = bundle();
        if (!bundle.rotated()) {
            return Optional.empty();
        }
        return store.findPending(bundle.signerPem())
                .or(() ->
                        bundle.findCreation()
                                .filter(_ -> bundle.awaitsFinish())
                                .map(created ->
                                        new RotationStore.Pending(bundle.signerPem(), created)));
    }

    /** Records a client certificate if it is old. It does not block. */
    public void sawCertificate(User user, List<X509Certificate> chain) {
        if (users.isRecording() && bundle().isOld(chain)) {
            users.saw("certificate", user);
        }
    }

    /** It does not block. */
    public void sawOldToken(User user) {
        users.saw("token", user);
    }

    private RotationReport report() {
        store.catchUp();
        return findPending()
                .map(pending -> {
                    var seen = users.ofCluster(pending.signer());
                    List<String> pods =
                            new Followers(parts.objects()).podsStartedBefore(pending.since());
                    return new RotationReport(
                            Optional.of(pending.since()),
                            seen.uses(),
                            seen.truncated(),
                            oldNodes(),
                            pods.stream().limit(PODS_MAX).toList(),
                            pods.size());
                })
                .orElse(RotationReport.NONE);
    }

    private List<RotationReport.OldNode> oldNodes() {
        return new Followers(parts.objects())
                .old(
                        parts.certificates().keys().trust(true).digest(),
                        users.ofCluster(bundle().signerPem()).uses(),
                        parts.clock().instant());
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        if (!action.isEmpty()) {
            return List.of();
        }
        Stream<Problem> unfinished =
                findPending().stream()
                        .map(one ->
                                "the old CAs are still trusted since the rotation of "
                                        + one.since())
                        .map(text ->
                                Problem.warning(
                                        "ca-rotation-unfinished",
                                        text,
                                        "trireme certificates rotate-ca finish"));
        return Stream.concat(findDifference(servers).filter(_ -> observed).stream(), unfinished)
                .toList();
    }

    /** A machine that was reverted has the keys from before a rotation or its finish. */
    static Optional<Problem> findDifference(ServerReports servers) {
        var groups = new LinkedHashMap<String, String>();
        var digests = servers.read("/certificates/trust", String.class);
        digests.forEach((server, digest) ->
                groups.merge(digest, server, (first, next) -> first + ", " + next));
        if (groups.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.warning(
                        "cas-differ",
                        "the servers have different CAs or service account keys (%s), so some may accept revoked credentials or reject valid ones, until a new rotation has been finished"
                                .formatted(String.join(" against ", groups.values())),
                        "trireme certificates rotate-ca --force"));
    }

    /** Serves the report, and keeps servers from joining with the keys of half a rotation. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) -> {
            if (request.path().equals(RotationReport.PATH)) {
                if (!request.method().equals("GET")) {
                    throw new ApiStatusException(ApiStatus.methodNotAllowed());
                }
                return JsonRoute.reply(this::report);
            }
            if (action.isPresent()
                    && request.method().equals("POST")
                    && List.of(CertificateRoutes.RENEW, CredentialRoute.PATH)
                            .contains(request.path())) {
                throw new ApiStatusException(
                        ApiStatus.bare(
                                409,
                                "Conflict",
                                "a CA rotation is running; try again when it has ended"));
            }
            if (action.isPresent()) {
                rejectJoin(
                        request,
                        "a CA rotation is running; join the server when it has ended, with a new token");
            }
            return others.handle(request, info, user);
        };
    }

    /**
     * Serves the {@link ClusterTrust} to everyone, unless an agent that replaced its CAs with these
     * could no longer verify this server.
     */
    public PublicFiles beforeFiles(PublicFiles others) {
        return (method, path) ->
                method.equals("GET")
                                && path.equals(ClusterTrust.PATH)
                                && parts.certificates().verifiesOwnApi()
                        ? Optional.of(trustReply())
                        : others.find(method, path);
    }

    static void rejectJoin(ApiRequest request, String reason) {
        if (request.path().equals(JoinApi.SETUP) || request.path().equals(JoinApi.ADD)) {
            throw new ApiStatusException(ApiStatus.bare(409, "Conflict", reason));
        }
    }

    private ApiReply.Full trustReply() {
        Optional<String> current = action;
        boolean settled = observed && current.map(RotationPlans.SETTLED::contains).orElse(true);
        Object body =
                settled
                        ? parts.certificates().keys().trust(current.isPresent())
                        : Map.of("message", "the server is starting, or its CAs are changing");
        return new ApiReply.Full(
                settled ? 200 : 503,
                HttpHeaders.of("Content-Type", "application/json"),
                JsonMapper.shared().writeValueAsBytes(body));
    }

    private CaBundle bundle() {
        return parts.certificates().keys().bundle();
    }
}
