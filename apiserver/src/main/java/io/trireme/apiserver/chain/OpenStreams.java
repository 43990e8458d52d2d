package io.trireme.apiserver.chain;

import io.trireme.api.status.ApiStatusException;
import io.trireme.api.users.UserCertificates;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.Decision;
import io.trireme.serving.http.RequestHandler.Target;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The watches and other long-running requests that are aborted when their credential is revoked,
 * and the watches that are aborted when their user loses the right to them. One virtual thread,
 * started by the first request, checks them after each change.
 */
final class OpenStreams implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OpenStreams.class);

    /** The pause after a check as a multiple of its duration, which bounds its share of a core. */
    private static final int PAUSE_FACTOR = 30;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    /** The roles have no listener that runs after their index has changed. */
    private static final Duration POLICY_POLL = Duration.ofSeconds(1);

    private record UserCertificate(String user, X509Certificate certificate) {}

    private final NodeRevocation nodes;
    private final UserRevocation users;
    private final Authorizer authorizer;
    private final Map<Target, NodeCredential> ofNodes = new ConcurrentHashMap<>();
    private final Map<Target, UserCertificate> ofUsers = new ConcurrentHashMap<>();
    private final Map<Target, Attributes> watches = new ConcurrentHashMap<>();
    private final AtomicBoolean watchesInDoubt = new AtomicBoolean();
    private final Semaphore changes = new Semaphore(0);
    private final Thread thread = Thread.ofVirtual().name("open-streams").unstarted(this::run);

    // Guarded by this.
    private boolean mayStart = true;

    OpenStreams(NodeRevocation nodes, UserRevocation users, Authorizer authorizer) {
        this.nodes = nodes;
        this.users = users;
        this.authorizer = authorizer;
    }

    /**
     * Follows the credential of a request until {@link #remove}. It is checked again, because a
     * revocation since the authentication may have been handled without this request.
     */
    void followCredential(Target client, User caller, ApiRequest request) {
        Optional<NodeCredential> node = NodeCredential.find(caller, request);
        if (node.isPresent()) {
            ofNodes.put(client, node.get());
            start();
            nodes.check(node.get());
        } else if (request.clientCertificate().isPresent()
                && UserCertificates.isRevocable(caller.name())) {
            ofUsers.put(
                    client, new UserCertificate(caller.name(), request.clientCertificate().get()));
            start();
            users.check(caller.name(), request.clientCertificate().get());
        }
    }

    /**
     * Follows the right to a watch until {@link #remove}. No role gives a node or a master its
     * rights.
     *
     * @param policy the {@link Authorizer#policyVersion} from before the watch was authorized
     */
    void followRight(Target client, Attributes watch, long policy) {
        if (!watch.user().in(User.MASTERS) && !watch.user().in(User.NODES)) {
            watches.put(client, watch);
            start();
            if (policy != authorizer.policyVersion()) {
                watchesInDoubt.set(true);
            }
        }
    }

    void remove(Target client) {
        ofNodes.remove(client);
        ofUsers.remove(client);
        watches.remove(client);
    }

    private synchronized void start() {
        if (mayStart) {
            mayStart = false;
            thread.start();
        }
    }

    private void run() {
        // Users' records are ConfigMaps too.
        try (var _ = nodes.onChange(changes::release)) {
            long checked = -1;
            boolean changed = true;
            while (true) {
                long start = System.nanoTime();
                if (changed) {
                    abortRejected(ofNodes, nodes::check, NodeCredential::node);
                    abortRejected(
                            ofUsers,
                            one -> users.check(one.user(), one.certificate()),
                            UserCertificate::user);
                }
                long policy = authorizer.policyVersion();
                if (watchesInDoubt.getAndSet(false) || policy != checked) {
                    checked = policy;
                    abortRejected(watches, this::requireRight, watch -> watch.user().name());
                }
                long pause = (System.nanoTime() - start) * PAUSE_FACTOR;
                Thread.sleep(Duration.ofNanos(Math.min(pause, PAUSE_MAX.toNanos())));
                changed = changes.tryAcquire(POLICY_POLL.toNanos(), TimeUnit.NANOSECONDS);
                changed |= changes.drainPermits() > 0;
            }
        } catch (InterruptedException _) {
            // The server is stopping.
        } catch (Exception e) {
            log.atError().setCause(e).log("stopped following revocations");
        }
    }

    /** An authorization webhook that is down ends no watch. */
    private void requireRight(Attributes watch) {
        Decision decision = authorizer.decide(watch);
        if (!decision.allowed() && decision.error().isEmpty()) {
            throw new ApiStatusException(watch.forbidden(decision.reason()));
        }
    }

    /** A caller that cannot be checked has to repeat its request. */
    private <T> void abortRejected(
            Map<Target, T> open, Consumer<T> check, Function<T, String> name) {
        var rejected = new HashMap<T, Boolean>();
        open.forEach((client, subject) -> {
            if (rejected.computeIfAbsent(
                    subject, _ -> isRejected(() -> check.accept(subject), name.apply(subject)))) {
                remove(client);
                client.abort();
            }
        });
    }

    private static boolean isRejected(Runnable check, String caller) {
        try {
            check.run();
            return false;
        } catch (RuntimeException e) {
            log.atInfo()
                    .addKeyValue("caller", caller)
                    .addKeyValue("reason", e.getMessage())
                    .log("aborting long-running requests");
            return true;
        }
    }

    @Override
    public synchronized void close() {
        mayStart = false;
        thread.interrupt();
    }
}
