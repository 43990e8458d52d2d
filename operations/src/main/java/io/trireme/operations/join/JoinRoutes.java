package io.trireme.operations.join;

import com.google.common.collect.Maps;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.GroupResource;
import io.trireme.api.names.IpAddress;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.pod.NodeAddresses;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.apiserver.upstream.AllowedDestinations;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.common.pem.Pem;
import io.trireme.config.AdmissionSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.EncryptionSettings;
import io.trireme.config.RunningBuild;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingsCopy;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.RetiredKey;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.operations.join.JoinApi.Checked;
import io.trireme.operations.join.JoinApi.Machine;
import io.trireme.operations.join.JoinApi.ServerSetup;
import io.trireme.store.Store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The server's side of the {@link JoinApi}. RBAC has authorized a request before it gets here. */
public final class JoinRoutes implements Feature {
    private static final Logger log = LoggerFactory.getLogger(JoinRoutes.class);
    private static final String TOKEN_USER = "system:bootstrap:";
    private static final String NODE_USER = "system:node:";

    private final ServerConfig config;

    private final Store store;
    private final MemberSteps steps;
    private final ObjectReader objects;
    private final Supplier<ApiClient> system;
    private final InstantSource clock;

    /**
     * @param system a client that may delete Nodes
     */
    public JoinRoutes(
            ServerConfig config,
            Store store,
            ObjectReader objects,
            Supplier<ApiClient> system,
            InstantSource clock) {
        this.config = config;

        this.store = store;
        this.steps = new MemberSteps(config, store);
        this.objects = objects;
        this.system = system;
        this.clock = clock;
    }

    /** A handler of these routes that passes all other paths on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                request.path().startsWith(JoinApi.PREFIX)
                        ? handle(request, user)
                        : others.handle(request, info, user);
    }

    private ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        if (!request.method().equals("POST")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        try {
            return ApiReply.json(JoinApi.JSON.writeValueAsBytes(respond(request, user)));
        } catch (RejectedException | ConfigException | IOException e) {
            throw conflict(config.name() + ": " + e.getMessage());
        }
    }

    private Object respond(ApiRequest request, User user) throws IOException, InterruptedException {
        return switch (request.path()) {
            case JoinApi.CHECK -> check(body(request, Machine.class), user);
            case JoinApi.SETUP -> setup(body(request, Machine.class), user);
            case JoinApi.ADD -> steps.add(provenMember(request));
            case JoinApi.PROMOTE -> steps.promote(provenMember(request));
            case JoinApi.REMOVE -> steps.remove(provenMember(request));
            case JoinApi.DELETE_NODE -> deleteNode(user);
            default -> throw new ApiStatusException(ApiStatus.unknownResource());
        };
    }

    private Checked check(Machine machine, User user) throws IOException {
        IpAddress address =
                IpAddress.findStrict(machine.address())
                        .orElseThrow(() -> badRequest("address is not an IP address"));
        var existing = objects.find(new GroupResource("", "nodes"), "", machine.name());
        var taken =
                existing.stream()
                        .flatMap(node -> NodeAddresses.of(node).preferred().stream())
                        .map(IpAddress::canonical)
                        .toList();
        // This only reports early; the CSR's approval decides. A server creates its own token.
        boolean mayTakeOver =
                user.in(NodeClaim.tokenGroup(machine.name()))
                        || (!machine.proof().isEmpty() && taken.contains(address.canonical()));
        if (!taken.isEmpty() && !mayTakeOver) {
            throw conflict(
                    "the cluster has a node %s at %s; %s"
                            .formatted(
                                    machine.name(),
                                    taken.getFirst(),
                                    NodeClaim.remedies(machine.name())));
        }
        return new Checked(
                clock.millis(),
                AllowedDestinations.of(config.outgoing().allowed())
                        .allowsKubelet(InetAddress.ofLiteral(address.canonical())),
                existing.isPresent(),
                RunningBuild.read().running(),
                new TreeMap<>(
                        Maps.filterKeys(
                                config.backups().clusterSettings(),
                                Set.of("cluster-cidr", "service-cidr")::contains)));
    }

    private ServerSetup setup(Machine machine, User user) throws IOException {
        requireServerToken(user, machine.proof());

        // An outdated list would let an empty server take the place of a voter.
        var _ = store.currentRevision();
        var peers = new TreeMap<String, String>();
        store.members().all().forEach(member -> peers.put(member.id(), member.address()));
        if (peers.containsKey(machine.name()) && !machine.resuming()) {
            throw conflict(
                    "the cluster has a server %s; choose another name with --name, or run `trireme store member remove %s` on another server if its data is lost"
                            .formatted(machine.name(), machine.name()));
        }
        var shared = new TreeMap<>(config.backups().clusterSettings());
        shared.put("cluster-id", config.clusterId());
        config.tokenFile().ifPresent(file -> shared.put("token-file", file.toString()));
        config.authorizationConfig()
                .ifPresent(file -> shared.put("authorization-config", file.toString()));
        config.encryption()
                .providerConfig()
                .ifPresent(file -> shared.put(EncryptionSettings.PROVIDER_CONFIG, file.toString()));
        config.scheduler()
                .file()
                .ifPresent(file -> shared.put("scheduler-config", file.toString()));
        config.admission()
                .file()
                .ifPresent(file -> shared.put(AdmissionSettings.FILE, file.toString()));
        // The files of cluster settings travel with those.
        shared.entrySet()
                .removeIf(one ->
                        ConfigKeys.namesFile(one.getKey())
                                && SettingsCopy.owns(config, Path.of(one.getValue())));
        log.atInfo()
                .addKeyValue("server", machine.name())
                .addKeyValue("address", machine.address())
                .addKeyValue("user", user.name())
                .log("sending the shared secrets to a joining server");
        return new ServerSetup(
                SharedSecrets.read(config.pkiDir()).files(),
                shared,
                peers,
                Stream.concat(
                                sharedNames().stream(),
                                objects
                                        .find(new GroupResource("", "nodes"), "", machine.name())
                                        .stream()
                                        .flatMap(JoinRoutes::takenOverNames))
                        .toList(),
                config.apiAdvertise().port(),
                SettingsCopy.find(config).map(SettingsCopy::settings),
                Optional.of(ConfiguredFiles.readRestored(config)),
                RetiredKey.readAll(config.pkiDir()));
    }

    private void requireServerToken(User user, String presented) throws IOException {
        var proof = JoinProof.of(config.pkiDir());
        boolean valid =
                user.name().startsWith(TOKEN_USER)
                        && objects.find(
                                        new GroupResource("", "secrets"),
                                        ClusterTokens.NAMESPACE,
                                        ClusterTokens.secretName(
                                                user.name().substring(TOKEN_USER.length())))
                                .map(secret ->
                                        proof.ofServerToken(
                                                secret.path("metadata").path("uid").asString(""),
                                                ClusterTokens.decode(
                                                        secret.path("data")
                                                                .path("expiration")
                                                                .asString(""))))
                                .filter(expected -> JoinProof.matches(expected, presented))
                                .isPresent();
        if (!valid) {
            throw forbidden(
                    "this token cannot join a server; create one with: trireme token create --server");
        }
    }

    /** The names in this API server's certificate, without those of its own machine. */
    private List<String> sharedNames() throws IOException {
        var own =
                Stream.of(config.name(), config.raftBind().host(), config.apiAdvertise().host())
                        .map(JoinRoutes::canonical)
                        .toList();
        try {
            return Stream.ofNullable(
                            Pem.certificates(Files.readAllBytes(config.apiCertificate()))
                                    .getFirst()
                                    .getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(name -> canonical(String.valueOf(name.get(1))))
                    .filter(name -> !own.contains(name))
                    .toList();
        } catch (CertificateParsingException e) {
            throw new IOException("cannot read the names in " + config.apiCertificate(), e);
        }
    }

    /**
     * The name by which clients reached an imported API server on a Node's machine. A node cannot
     * set its name or this role. It reports its own addresses, so those are not certified.
     */
    static Stream<String> takenOverNames(JsonNode node) {
        return node.at("/metadata/labels").has("node-role.kubernetes.io/control-plane")
                ? Stream.of(node.at("/metadata/name").asString())
                : Stream.empty();
    }

    private static String canonical(String host) {
        return IpAddress.find(host).map(IpAddress::canonical).orElse(host);
    }

    private JoinApi.Member provenMember(ApiRequest request) throws IOException {
        var member = body(request, JoinApi.Member.class);
        if (!JoinProof.matches(
                JoinProof.of(config.pkiDir()).ofMember(member.name(), member.address()),
                member.proof())) {
            throw forbidden("only a holder of the cluster's shared secrets can change its members");
        }
        return member;
    }

    private Map<String, String> deleteNode(User user) throws InterruptedException {
        if (!user.in(User.NODES) || !user.name().startsWith(NODE_USER)) {
            throw forbidden("only a node can delete itself");
        }
        String name = user.name().substring(NODE_USER.length());
        try {
            system.get().resource(Node.class).delete("", name, DeleteOptions.DEFAULT);
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw new ApiStatusException(e.status());
            }
        }
        return Map.of("node", name);
    }

    private static <T> T body(ApiRequest request, Class<T> type) {
        try {
            return Optional.ofNullable(JoinApi.JSON.readValue(request.body(), type))
                    .orElseThrow(() -> badRequest("the body is null"));
        } catch (JacksonException e) {
            throw badRequest("the body is malformed: " + e.getOriginalMessage());
        }
    }

    static ApiStatusException conflict(String message) {
        return new ApiStatusException(ApiStatus.bare(409, "Conflict", message));
    }

    private static ApiStatusException forbidden(String message) {
        return new ApiStatusException(ApiStatus.bare(403, "Forbidden", message));
    }

    private static ApiStatusException badRequest(String message) {
        return new ApiStatusException(ApiStatus.badRequest(message));
    }
}
