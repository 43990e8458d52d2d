package io.trireme.api.nodeclaim;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.text.Sha256;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The record of which client certificates may act as a node. It is stored as a ConfigMap, and its
 * times are compared with a certificate's {@code notBefore}.
 *
 * @param validFrom older certificates are revoked
 * @param lastIssued the newest known certificate; before {@code validFrom} once all are revoked
 * @param nodeUid of the Node with whose deletion the certificates are revoked; empty if none
 * @param requestUid of the last CSR that was signed, so that signing it again changes nothing
 */
public record NodeClaim(Instant validFrom, Instant lastIssued, String nodeUid, String requestUid) {
    public static final String NAMESPACE = "kube-system";

    /** The label of the ConfigMaps. */
    public static final String LABEL = "trireme.io/node-claim";

    /** The ConfigMap's key with the name of the node. */
    public static final String NODE_KEY = "node";

    /** On the CSR of an agent without a kubelet: the kubelet's certificate must stay valid. */
    public static final String SHARED_ANNOTATION = "trireme.io/beside-kubelet";

    /** In a CSR's {@code spec.extra}: the {@code notBefore} of the certificate that sent it. */
    public static final String ISSUED_EXTRA = "trireme.io/certificate-not-before";

    /** The age of a new certificate. All issuers must use it, or their times cannot be compared. */
    public static final Duration BACKDATE = Duration.ofMinutes(5);

    /** The reason with which a CSR for another machine's name is denied. */
    public static final String NAME_IN_USE = "NodeNameInUse";

    /** The state of a name without a ConfigMap. */
    public static final NodeClaim NONE =
            new NodeClaim(Instant.EPOCH, Instant.EPOCH.minusSeconds(1), "", "");

    private static final String REVOKED = "NodeCertificateRevoked";
    private static final String SUFFIX = ".node-claim";
    private static final int NAME_LENGTH_MAX = 253;

    public static String configMapName(String node) {
        return node.length() + SUFFIX.length() <= NAME_LENGTH_MAX
                ? node + SUFFIX
                : Sha256.hex(node) + SUFFIX + "-hash";
    }

    /** The group of the tokens that may take over this name. A token's group cannot have dots. */
    public static String tokenGroup(String node) {
        return "system:bootstrappers:trireme:node:" + node.replace('.', ':');
    }

    /**
     * Reads a ConfigMap's data. A damaged claim is like a deleted one, and locks no node out.
     *
     * @param data returns the empty string for a missing key
     */
    public static NodeClaim parse(UnaryOperator<String> data) {
        try {
            return new NodeClaim(
                    Instant.parse(data.apply("valid-from")),
                    Instant.parse(data.apply("last-issued")),
                    data.apply("node-uid"),
                    data.apply("request-uid"));
        } catch (DateTimeParseException _) {
            return NONE;
        }
    }

    public Map<String, String> data(String node) {
        return new TreeMap<>(
                Map.of(
                        NODE_KEY,
                        node,
                        "valid-from",
                        validFrom.toString(),
                        "last-issued",
                        lastIssued.toString(),
                        "node-uid",
                        nodeUid,
                        "request-uid",
                        requestUid));
    }

    /** Whether a machine has a certificate that is not revoked. */
    public boolean isHeld() {
        return !revokes(lastIssued);
    }

    public boolean revokes(Instant notBefore) {
        return notBefore.isBefore(validFrom);
    }

    /**
     * Whether the claim's Node was deleted.
     *
     * @param currentUid of the Node of this name; empty if there is none
     */
    public boolean hasLostNode(String currentUid) {
        return !nodeUid.isEmpty() && !nodeUid.equals(currentUid);
    }

    /** The remedies for a machine that wants the name of an existing node. */
    public static String remedies(String node) {
        return "choose another name, run `kubectl delete node %s` if that machine is gone, or keep the Node and join with a token from `trireme token create --node %s`"
                .formatted(node, node);
    }

    /** The response to a request with a revoked certificate. */
    public static ApiStatus revocation(String node) {
        String message =
                "the certificate of node %s is revoked, because its Node was deleted or another machine has joined with its name; join again with a new token, or run `trireme leave`"
                        .formatted(node);
        var causes = List.of(new ApiStatus.Cause(REVOKED, "", ""));
        return new ApiStatus(
                401,
                "Unauthorized",
                message,
                Optional.of(new ApiStatus.Details("", "", "", "", causes, 0)));
    }

    public static boolean isRevocation(ApiStatus status) {
        return status.details().stream()
                .flatMap(details -> details.causes().stream())
                .anyMatch(cause -> cause.reason().equals(REVOKED));
    }
}
