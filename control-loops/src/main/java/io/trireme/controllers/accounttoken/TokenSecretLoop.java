package io.trireme.controllers.accounttoken;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Fills the Secrets that ask for a token, and removes them with their account. */
public final class TokenSecretLoop {
    public static final String NAME = "serviceaccount-token-controller";

    /**
     * A Secret and the account that it is or was for, since of a deleted one nothing else is left.
     */
    private record Key(ObjectKey secret, String account, String uid) {
        static Key of(Secret secret) {
            return new Key(
                    ObjectKey.of(secret),
                    TokenSecrets.annotation(secret, TokenSecrets.ACCOUNT),
                    TokenSecrets.annotation(secret, TokenSecrets.ACCOUNT_UID));
        }
    }

    private final Informer<Secret> cache;
    private final Informer<ServiceAccount> accountCache;
    private final Supplier<String> rootCertificates;
    private final AccountTokenSigner signer;
    private final ResourceClient<Secret> secrets;
    private final ResourceClient<ServiceAccount> accounts;

    private TokenSecretLoop(
            Informer<Secret> cache,
            Informer<ServiceAccount> accountCache,
            Supplier<String> rootCertificates,
            AccountTokenSigner signer,
            LeaderTerm term) {
        this.cache = cache;
        this.accountCache = accountCache;
        this.rootCertificates = rootCertificates;
        this.signer = signer;
        this.secrets = term.client().resource(Secret.class);
        this.accounts = term.client().resource(ServiceAccount.class);
    }

    /**
     * The controller, watching from now on.
     *
     * @param secrets of the type for tokens
     * @param rootCertificates PEM
     */
    public static ControlLoop of(
            ClusterCaches caches,
            Informer<Secret> secrets,
            Supplier<String> rootCertificates,
            AccountTokenSigner signer,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<Key> queue = QueueLoop.queue(NAME, metrics);
        Informer<ServiceAccount> accounts = caches.serviceAccounts();
        secrets.addHandler(Handlers.each(secret -> queue.add(Key.of(secret))));
        accounts.addHandler(
                Handlers.deleted(account ->
                        secrets.listNamespace(account.getMetadata().getNamespace()).stream()
                                .filter(secret -> TokenSecrets.isOf(secret, account))
                                .forEach(secret -> queue.add(Key.of(secret)))));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term ->
                        new TokenSecretLoop(secrets, accounts, rootCertificates, signer, term)
                                ::reconcile);
    }

    private Optional<Duration> reconcile(Key key) throws InterruptedException {
        Optional<Secret> cached = cache.find(key.secret());
        if (cached.isEmpty()) {
            dropReference(key);
            return Optional.empty();
        }
        Secret secret = cached.get();
        Optional<ServiceAccount> account = accountOf(secret);
        if (account.isEmpty()) {
            delete(secret);
            return Optional.empty();
        }
        Optional<Secret> filled =
                TokenSecretPlan.filled(secret, account.get(), rootCertificates.get(), signer);
        if (filled.isPresent()) {
            Secret _ = secrets.update(filled.get());
        }
        return Optional.empty();
    }

    /** Asks the server too, since the cache may not know a new account yet. */
    private Optional<ServiceAccount> accountOf(Secret secret) throws InterruptedException {
        var key =
                new ObjectKey(
                        secret.getMetadata().getNamespace(),
                        TokenSecrets.annotation(secret, TokenSecrets.ACCOUNT));
        if (key.name().isEmpty()) {
            return Optional.empty();
        }
        Optional<ServiceAccount> cached =
                accountCache.find(key).filter(account -> TokenSecrets.isOf(secret, account));
        return cached.isPresent()
                ? cached
                : accounts.find(key).filter(account -> TokenSecrets.isOf(secret, account));
    }

    private void delete(Secret secret) throws InterruptedException {
        try {
            boolean _ = secrets.delete(secret);
        } catch (ApiClientException e) {
            // Another of the same name is there by now; it comes with a key of its own.
            if (!e.isConflict()) {
                throw e;
            }
        }
    }

    /** Accounts of older clusters list their tokens. */
    private void dropReference(Key key) throws InterruptedException {
        var accountKey = new ObjectKey(key.secret().namespace(), key.account());
        boolean listed =
                !key.account().isEmpty()
                        && accountCache
                                .find(accountKey)
                                .filter(one -> TokenSecrets.isReferenced(key.secret().name(), one))
                                .isPresent();
        if (!listed) {
            return;
        }
        Optional<ServiceAccount> account =
                accounts.find(accountKey)
                        .filter(one ->
                                key.uid().isEmpty() || key.uid().equals(one.getMetadata().getUid()))
                        .filter(one -> TokenSecrets.isReferenced(key.secret().name(), one));
        if (account.isPresent()) {
            ServiceAccount _ =
                    accounts.update(
                            new ServiceAccountBuilder(account.get())
                                    .removeMatchingFromSecrets(
                                            one -> key.secret().name().equals(one.getName()))
                                    .build());
        }
    }
}
