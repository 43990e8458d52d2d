package io.trireme.api.users;

import io.trireme.api.text.Sha256;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The record of one user's certificates, which a ConfigMap holds as JSON.
 *
 * <p>A revocation goes by time, so it also covers certificates that were never recorded. Issuers
 * backdate a certificate by minutes, so one that is recorded afterwards is exempt by its serial
 * number.
 *
 * @param revoked when the user's certificates were last revoked
 * @param issued the certificates that were recorded since, oldest first
 */
public record UserCertificates(String user, Optional<Instant> revoked, List<Issued> issued) {
    public static final String NAMESPACE = "kube-system";
    public static final String LABEL = "trireme.io/user-certificates";

    /** The ConfigMap's key. */
    public static final String KEY = "record";

    public static final String NAME_PREFIX = "trireme-user-";

    private static final int ISSUED_MAX = 200;

    /** The servers use these themselves, and renew them by themselves. */
    private static final Set<String> BUILT_IN =
            Set.of("kubernetes-admin", "kube-apiserver-kubelet-client");

    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .build();

    /**
     * @param serial in hexadecimal
     */
    public record Issued(String serial, List<String> groups, Instant recorded, Instant expires) {}

    public static UserCertificates none(String user) {
        return new UserCertificates(user, Optional.empty(), List.of());
    }

    public static boolean isRevocable(String user) {
        return !user.startsWith("system:") && !BUILT_IN.contains(user);
    }

    public static String configMapName(String user) {
        return NAME_PREFIX + Sha256.hex(user).substring(0, 32);
    }

    /** Empty if the text is damaged. */
    public static Optional<UserCertificates> parse(String text) {
        try {
            return Optional.ofNullable(JSON.readValue(text, UserCertificates.class));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    public String text() {
        return JSON.writeValueAsString(this);
    }

    public boolean revokes(CertificateId certificate) {
        return revoked.filter(time -> !certificate.notBefore().isAfter(time)).isPresent()
                && issued.stream().noneMatch(one -> one.serial().equals(certificate.serial()));
    }

    /** Adds a certificate, and drops those that have expired and the oldest beyond the limit. */
    public UserCertificates with(Issued added) {
        var all =
                Stream.concat(
                                issued.stream()
                                        .filter(one ->
                                                one.expires().isAfter(added.recorded())
                                                        && !one.serial().equals(added.serial())),
                                Stream.of(added))
                        .toList();
        return new UserCertificates(
                user, revoked, all.subList(Math.max(0, all.size() - ISSUED_MAX), all.size()));
    }

    /** A clock that is behind spares neither a recorded certificate nor what was revoked before. */
    public UserCertificates revokedAt(Instant now) {
        var times = Stream.concat(revoked.stream(), issued.stream().map(Issued::recorded));
        return new UserCertificates(
                user,
                Optional.of(times.reduce(now, BinaryOperator.maxBy(Comparator.naturalOrder()))),
                List.of());
    }
}
