package io.trireme.controllers.accounttoken;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Looks once a day for generated tokens that nobody has used for a year. */
public final class LegacyTokenLoop {
    public static final String NAME = "legacy-serviceaccount-token-cleaner-controller";

    private static final Logger log = LoggerFactory.getLogger(LegacyTokenLoop.class);
    private static final Duration PERIOD = Duration.ofDays(1);

    /** Where API servers say since when they note the use of tokens. */
    private static final ObjectKey TRACKING =
            new ObjectKey("kube-system", "kube-apiserver-legacy-service-account-token-tracking");

    private final ClusterCaches caches;
    private final Informer<Secret> cache;
    private final LeaderTerm term;
    private final ResourceClient<Secret> secrets;

    private LegacyTokenLoop(ClusterCaches caches, Informer<Secret> cache, LeaderTerm term) {
        this.caches = caches;
        this.cache = cache;
        this.term = term;
        this.secrets = term.client().resource(Secret.class);
    }

    /**
     * The controller; it has one worker.
     *
     * @param secrets of the type for tokens
     */
    public static ControlLoop of(
            ClusterCaches caches, Informer<Secret> secrets, MetricRegistry metrics) {
        return QueueLoop.overEverything(
                NAME, metrics, term -> new LegacyTokenLoop(caches, secrets, term)::reconcile);
    }

    private Optional<Duration> reconcile(String key) throws InterruptedException {
        Optional<LocalDate> tracked =
                term.client()
                        .resource(ConfigMap.class)
                        .find(TRACKING)
                        .map(ConfigMap::getData)
                        .flatMap(data -> LegacyTokenPlan.date(data.getOrDefault("since", "")));
        if (tracked.isPresent()) {
            Instant now = term.clock().instant();
            var plan =
                    LegacyTokenPlan.of(
                            tracked.get(), cache.list(), this::accountOf, mounted(), now);
            act(plan.mark(), secret -> mark(secret, LocalDate.ofInstant(now, ZoneOffset.UTC)));
            act(plan.delete(), this::delete);
        }
        return Optional.of(PERIOD);
    }

    private Optional<ServiceAccount> accountOf(Secret secret) {
        var key =
                new ObjectKey(
                        secret.getMetadata().getNamespace(),
                        TokenSecrets.annotation(secret, TokenSecrets.ACCOUNT));
        return caches.serviceAccounts()
                .find(key)
                .filter(account -> TokenSecrets.isOf(secret, account));
    }

    /** Reads the pods of a namespace when a Secret of it is asked for, once. */
    private Predicate<Secret> mounted() {
        Map<String, SortedSet<String>> byNamespace = new HashMap<>();
        return secret ->
                byNamespace
                        .computeIfAbsent(
                                secret.getMetadata().getNamespace(),
                                namespace -> {
                                    var names = new TreeSet<String>();
                                    for (Pod pod : caches.pods().listNamespace(namespace)) {
                                        names.addAll(MountedSecrets.of(pod));
                                    }
                                    return names;
                                })
                        .contains(secret.getMetadata().getName());
    }

    private interface Step {
        void apply(Secret secret) throws InterruptedException;
    }

    /** One Secret that cannot be written must not keep the others; it comes again tomorrow. */
    private static void act(List<Secret> secrets, Step step) throws InterruptedException {
        for (Secret secret : secrets) {
            try {
                step.apply(secret);
            } catch (ApiClientException e) {
                log.atWarn()
                        .addKeyValue("secret", ObjectKey.of(secret))
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot clean up an unused service account token");
            }
        }
    }

    private void mark(Secret secret, LocalDate today) throws InterruptedException {
        var metadata = new TreeMap<String, Object>();
        metadata.put("uid", secret.getMetadata().getUid());
        metadata.put("labels", Map.of(LegacyTokenPlan.INVALID_SINCE, today.toString()));
        Secret _ =
                secrets.patch(ObjectKey.of(secret), PatchType.MERGE, Map.of("metadata", metadata));
        log.atInfo()
                .addKeyValue("secret", ObjectKey.of(secret))
                .log("service account token invalidated after a year without use");
    }

    private void delete(Secret secret) throws InterruptedException {
        boolean _ = secrets.delete(secret, DeleteOptions.onlyVersion(secret));
        log.atInfo()
                .addKeyValue("secret", ObjectKey.of(secret))
                .log("service account token deleted a year after its invalidation");
    }
}
