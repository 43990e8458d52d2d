package io.trireme.operations.certificates;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.trireme.api.users.CertificateId;
import io.trireme.api.users.UserCertificates;
import io.trireme.apiserver.User;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ListOptions;
import io.trireme.client.ResourceClient;
import io.trireme.serving.ClientCertificates;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The ConfigMaps that hold the {@link UserCertificates}. Any thread may call it. */
public record UserRecords(Supplier<ApiClient> api, InstantSource clock) {
    private static final int ATTEMPTS_MAX = 5;

    /** Records a certificate that the cluster has just issued, unless it is not a user's. */
    public void add(X509Certificate certificate) throws InterruptedException {
        Optional<User> user =
                ClientCertificates.userOf(certificate.getSubjectX500Principal())
                        .filter(one -> UserCertificates.isRevocable(one.name()));
        if (user.isPresent()) {
            var issued =
                    new UserCertificates.Issued(
                            CertificateId.of(certificate).serial(),
                            user.get().groups(),
                            now(),
                            certificate.getNotAfter().toInstant());
            var _ = change(user.get().name(), record -> record.with(issued));
        }
    }

    UserCertificates revoke(String user) throws InterruptedException {
        return change(user, record -> record.revokedAt(now()));
    }

    List<UserCertificates> list() throws InterruptedException {
        return configMaps()
                .list(UserCertificates.NAMESPACE, ListOptions.labels(UserCertificates.LABEL))
                .items()
                .stream()
                .flatMap(map -> parse(map).stream())
                .sorted(Comparator.comparing(UserCertificates::user))
                .toList();
    }

    /** A damaged record rejects all earlier certificates, and so does its replacement. */
    private UserCertificates change(String user, UnaryOperator<UserCertificates> change)
            throws InterruptedException {
        String name = UserCertificates.configMapName(user);
        var none = UserCertificates.none(user);
        for (int attempt = 1; ; attempt++) {
            Optional<ConfigMap> stored = configMaps().find(UserCertificates.NAMESPACE, name);
            UserCertificates changed =
                    change.apply(
                            stored.map(map -> parse(map).orElse(none.revokedAt(now())))
                                    .orElse(none));
            ConfigMap map =
                    new ConfigMapBuilder(stored.orElseGet(ConfigMap::new))
                            .editOrNewMetadata()
                            .withNamespace(UserCertificates.NAMESPACE)
                            .withName(name)
                            .addToLabels(UserCertificates.LABEL, "")
                            .endMetadata()
                            .addToData(UserCertificates.KEY, changed.text())
                            .build();
            try {
                var _ = stored.isPresent() ? configMaps().update(map) : configMaps().create(map);
                return changed;
            } catch (ApiClientException e) {
                if (e.code() != 409 || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static Optional<UserCertificates> parse(ConfigMap map) {
        return UserCertificates.parse(map.getData().getOrDefault(UserCertificates.KEY, ""));
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    private ResourceClient<ConfigMap> configMaps() {
        return api.get().resource(ConfigMap.class);
    }
}
