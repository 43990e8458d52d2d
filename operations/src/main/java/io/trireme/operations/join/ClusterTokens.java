package io.trireme.operations.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.common.pem.Pem;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A cluster's bootstrap tokens, which are Secrets in kube-system. */
public final class ClusterTokens {
    static final String NAMESPACE = "kube-system";

    private static final String TYPE = "bootstrap.kubernetes.io/token";

    /** Only for the list: it is the proof that lets a token join a server. */
    private static final String JOINS_LABEL = "trireme.io/joins";

    private final ApiClient admin;
    private final Path pkiDir;

    public ClusterTokens(ApiClient admin, Path pkiDir) {
        this.admin = admin;
        this.pkiDir = pkiDir;
    }

    /**
     * A token without its secret.
     *
     * @param joins {@code servers}, {@code workers}, or {@code nothing} for a token of another use
     * @param expires RFC 3339; empty for never
     */
    public record Listed(String id, String joins, String expires) {}

    /**
     * Stores a token that joins nodes and, if asked, servers.
     *
     * @param expiration empty for a token that never expires
     * @throws ConfigException for a server token, if pki-dir lacks a shared secret
     */
    public JoinToken create(boolean server, Optional<Instant> expiration)
            throws IOException, InterruptedException {
        return create(server, expiration, Optional.empty());
    }

    /**
     * As above.
     *
     * @param node a name that the token may take over although its Node exists
     */
    public JoinToken create(boolean server, Optional<Instant> expiration, Optional<String> node)
            throws IOException, InterruptedException {
        return store(BootstrapToken.generate(new SecureRandom()), server, expiration, node);
    }

    /** Stores a worker's token that was generated earlier, unless the cluster has it. */
    public void ensure(BootstrapToken token, Optional<Instant> expiration)
            throws IOException, InterruptedException {
        try {
            var _ = store(token, false, expiration, Optional.empty());
        } catch (ApiClientException e) {
            if (!e.isAlreadyExists()) {
                throw e;
            }
        }
    }

    private JoinToken store(
            BootstrapToken token,
            boolean server,
            Optional<Instant> expiration,
            Optional<String> node)
            throws IOException, InterruptedException {
        Optional<JoinProof> proof = server ? Optional.of(JoinProof.of(pkiDir)) : Optional.empty();
        String end =
                expiration.map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString()).orElse("");
        var secret =
                new SecretBuilder()
                        .withNewMetadata()
                        .withNamespace(NAMESPACE)
                        .withName(secretName(token.id()))
                        .addToLabels(JOINS_LABEL, server ? "servers" : "workers")
                        .endMetadata()
                        .withType(TYPE)
                        .addToStringData(
                                "description",
                                server ? "Joins Trireme servers." : "Joins Trireme agents.")
                        .addToStringData("token-id", token.id())
                        .addToStringData("token-secret", token.secret())
                        .addToStringData("usage-bootstrap-authentication", "true")
                        .addToStringData("usage-bootstrap-signing", "true")
                        .addToStringData(
                                "auth-extra-groups",
                                NodeAgentNames.BOOTSTRAP_GROUP
                                        + node.map(name -> "," + NodeClaim.tokenGroup(name))
                                                .orElse(""));
        if (!end.isEmpty()) {
            secret.addToStringData("expiration", end);
        }
        String uid = admin.resource(Secret.class).create(secret.build()).getMetadata().getUid();
        return new JoinToken(
                token,
                caHash(pkiDir.resolve("ca.crt")),
                proof.map(key -> key.ofServerToken(uid, end)));
    }

    /** The hash of the first certificate in a PEM file. */
    public static CaHash caHash(Path ca) throws IOException {
        return CaHash.of(Pem.certificates(Files.readAllBytes(ca)).getFirst());
    }

    public static List<Listed> list(ApiClient admin) throws InterruptedException {
        return admin.resource(Secret.class)
                .extract(
                        NAMESPACE,
                        new ListOptions("", "type=" + TYPE, 0, ""),
                        secret ->
                                Optional.of(
                                        new Listed(
                                                field(secret, "token-id"),
                                                joins(secret),
                                                field(secret, "expiration"))));
    }

    private static String joins(Secret secret) {
        if (!field(secret, "auth-extra-groups").contains(NodeAgentNames.BOOTSTRAP_GROUP)) {
            return "nothing";
        }
        return Objects.requireNonNullElse(
                        secret.getMetadata().getLabels(), Map.<String, String>of())
                .getOrDefault(JOINS_LABEL, "workers");
    }

    /** Returns false if there is no such token. Machines that have joined stay. */
    public static boolean revoke(ApiClient admin, String id) throws InterruptedException {
        try {
            admin.resource(Secret.class).delete(NAMESPACE, secretName(id), DeleteOptions.DEFAULT);
            return true;
        } catch (ApiClientException e) {
            if (e.isNotFound()) {
                return false;
            }
            throw e;
        }
    }

    static String secretName(String id) {
        return "bootstrap-token-" + id;
    }

    private static String field(Secret secret, String name) {
        return decode(secret.getData() == null ? "" : secret.getData().getOrDefault(name, ""));
    }

    static String decode(String base64) {
        return new String(Base64.getDecoder().decode(base64), UTF_8);
    }
}
