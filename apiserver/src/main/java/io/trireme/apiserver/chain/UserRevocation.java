package io.trireme.apiserver.chain;

import io.trireme.api.GroupResource;
import io.trireme.api.cache.LruMaps;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.users.CertificateId;
import io.trireme.api.users.UserCertificates;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.serving.ClientLimits;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The check of a user's client certificate against the user's record, from the watch cache. */
public final class UserRevocation {
    private static final GroupResource CONFIG_MAPS = new GroupResource("", "configmaps");

    private final ObjectReader objects;
    private final BooleanSupplier loaded;

    /** By user, so that a request needs no digest, and a record is parsed only when it changes. */
    private final Map<String, Parsed> parsed =
            LruMaps.atMost(ClientLimits.OF_THIS_PROCESS.credentials());

    /**
     * @param version of the ConfigMap; empty if there is none
     * @param record empty if it is damaged
     */
    private record Parsed(
            String configMap, Optional<String> version, Optional<UserCertificates> record) {}

    /**
     * @param loaded whether the caches have been filled; an empty one would revoke nothing
     */
    public UserRevocation(ObjectReader objects, BooleanSupplier loaded) {
        this.objects = objects;
        this.loaded = loaded;
    }

    /** Whether the subject of a kubelet's review has presented a revoked certificate. */
    public boolean isRevoked(User subject) {
        return subject.extra().getOrDefault(CertificateId.EXTRA, List.of()).stream()
                .flatMap(text -> CertificateId.parse(text).stream())
                .anyMatch(certificate -> isRevoked(subject.name(), () -> certificate));
    }

    /**
     * @throws ApiStatusException 401 if the certificate is revoked, or 503 if that is not known yet
     */
    void check(String user, X509Certificate certificate) {
        if (isRevoked(user, () -> CertificateId.of(certificate))) {
            throw new ApiStatusException(
                    ApiStatus.bare(
                            401,
                            "Unauthorized",
                            "the client certificate of user \"" + user + "\" is revoked"));
        }
    }

    /**
     * A damaged record may have held a revocation, so it rejects all of the user's certificates.
     */
    private boolean isRevoked(String user, Supplier<CertificateId> certificate) {
        if (!UserCertificates.isRevocable(user)) {
            return false;
        }
        if (!loaded.getAsBoolean()) {
            throw new ApiStatusException(
                    ApiStatus.unavailable("the server has not loaded the revocations yet", 1));
        }
        Parsed known = parsed.get(user);
        String name = known == null ? UserCertificates.configMapName(user) : known.configMap();
        Optional<String> version =
                objects.findVersion(CONFIG_MAPS, UserCertificates.NAMESPACE, name);
        if (known == null || !known.version().equals(version)) {
            known =
                    new Parsed(
                            name,
                            version,
                            objects.find(CONFIG_MAPS, UserCertificates.NAMESPACE, name)
                                    .map(map ->
                                            UserCertificates.parse(
                                                    Fields.text(map, "data", UserCertificates.KEY)))
                                    .orElse(Optional.of(UserCertificates.none(user))));
            parsed.put(user, known);
        }
        return version.isPresent()
                && known.record().map(record -> record.revokes(certificate.get())).orElse(true);
    }
}
