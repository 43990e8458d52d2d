package io.trireme.controllers.loop;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.queue.Reconciler;
import io.trireme.client.queue.WorkProgress;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A reconciler whose attempts are recorded. Only failures of the control plane count. A rejection
 * of one object, as by a quota, validation or a policy, is for its owner to fix.
 */
public record TrackedReconciler<K>(Reconciler<K> reconciler, WorkProgress progress)
        implements Reconciler<K> {
    /** Only the message tells the authorizer's 403 from that of admission. */
    private static final Pattern UNAUTHORIZED = Pattern.compile("User \"[^\"]*\" cannot ");

    @Override
    public Optional<Duration> reconcile(K key) throws InterruptedException {
        Optional<String> failure = Optional.empty();
        progress.started(key);
        try {
            return reconciler.reconcile(key);
        } catch (ApiClientException e) {
            failure = Optional.of(e.getMessage()).filter(_ -> isControlPlaneFailure(e));
            throw e;
        } catch (ApiUnreachableException e) {
            failure = Optional.of(e.getMessage());
            throw e;
        } finally {
            failure.ifPresentOrElse(
                    cause -> progress.failed(key, cause), () -> progress.finished(key));
        }
    }

    public static boolean isControlPlaneFailure(ApiClientException e) {
        return e.code() >= 500
                || e.code() == 401
                || e.isTooManyRequests()
                || (e.isForbidden() && UNAUTHORIZED.matcher(e.getMessage()).find());
    }
}
