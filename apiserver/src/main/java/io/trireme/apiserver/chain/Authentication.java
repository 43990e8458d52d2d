package io.trireme.apiserver.chain;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HeaderText;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.serving.ClientCertificates;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The step that identifies the caller: by client certificate, then by bearer token. Invalid
 * credentials get 401. A request without any is system:anonymous, where that is allowed.
 */
final class Authentication {
    private static final ApiStatus UNAUTHORIZED =
            new ApiStatus(401, "Unauthorized", "Unauthorized", Optional.empty());

    private final ClientCertificates certificates;
    private final NodeRevocation revocation;
    private final UserRevocation users;
    private final BearerTokens tokens;
    private final InstantSource clock;
    private volatile BiConsumer<String, ApiRequest> nodePrecondition = (_, _) -> {};

    Authentication(
            ClientCertificates certificates,
            NodeRevocation revocation,
            UserRevocation users,
            BearerTokens tokens,
            InstantSource clock) {
        this.certificates = certificates;
        this.revocation = revocation;
        this.users = users;
        this.tokens = tokens;
        this.clock = clock;
    }

    void requireOfNodes(BiConsumer<String, ApiRequest> precondition) {
        nodePrecondition = precondition;
    }

    User authenticate(ApiRequest request) throws InterruptedException {
        var user =
                certificates
                        .find(request, clock.instant())
                        .map(one -> checkRevocation(one, request));
        var token = bearerToken(request);
        if (user.isEmpty() && token.isPresent()) {
            user = tokens.find(token.get());
        }
        if (user.isPresent()) {
            return authenticated(user.get());
        }
        if (request.clientCertificate().isPresent()
                || token.isPresent()
                || !tokens.allowsAnonymous(request.path())) {
            throw new ApiStatusException(UNAUTHORIZED);
        }
        return User.ANONYMOUS;
    }

    /** A node's CSR records the certificate, so the signer can check again. */
    private User checkRevocation(User user, ApiRequest request) {
        var certificate = request.clientCertificate().orElseThrow();
        Optional<String> node = NodeIdentity.findName(user);
        if (node.isEmpty()) {
            users.check(user.name(), certificate);
            return user;
        }
        // First, because a revocation in a store of another history means nothing to the node.
        nodePrecondition.accept(node.get(), request);
        revocation.check(node.get(), certificate.getNotBefore().toInstant());
        if (!request.path().contains("/certificatesigningrequests")) {
            return user;
        }
        var extra = new TreeMap<>(user.extra());
        extra.put(
                NodeClaim.ISSUED_EXTRA, List.of(certificate.getNotBefore().toInstant().toString()));
        return new User(user.name(), user.uid(), user.groups(), extra);
    }

    /** Other schemes, and an empty token, are as if nothing had been sent. */
    private static Optional<String> bearerToken(ApiRequest request) {
        return request.headers()
                .first("Authorization")
                .map(header -> header.strip().split(" ", 3))
                .filter(words -> words.length > 1 && words[0].equalsIgnoreCase("bearer"))
                .map(words -> HeaderText.decode(words[1]))
                .filter(token -> !token.isEmpty())
                .or(() -> BearerProtocol.token(request));
    }

    static User authenticated(User user) {
        if (user.name().equals(User.ANONYMOUS_NAME)
                || user.in(User.AUTHENTICATED)
                || user.in(User.UNAUTHENTICATED)) {
            return user;
        }
        var groups = new ArrayList<>(user.groups());
        groups.add(User.AUTHENTICATED);
        return new User(user.name(), user.uid(), groups, user.extra());
    }
}
