package io.trireme.apiserver.upstream;

import io.trireme.apiserver.HttpHeaders;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * A client for a webhook that a kubeconfig file describes, as Kubernetes configures its audit,
 * token and authorization webhooks. Any thread may call. It owns no thread and no open connection.
 */
public final class KubeconfigWebhook {
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(30);
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(429, 500, 502, 503, 504);

    private final WebhookKubeconfig kubeconfig;
    private final ConfiguredCalls calls;

    /**
     * The retries of a call after a connection failure, a 429 or a transient 5xx.
     *
     * @param backoff the first delay; each later one is half as long again
     */
    public record Retries(int attempts, Duration backoff) {
        public static final Retries NONE = new Retries(1, Duration.ZERO);

        /** Kubernetes' default for token and authorization webhooks. */
        public static final Retries DEFAULT = new Retries(5, Duration.ofMillis(500));
    }

    private KubeconfigWebhook(WebhookKubeconfig kubeconfig) {
        this.kubeconfig = kubeconfig;
        this.calls = new ConfiguredCalls(kubeconfig.tls(), RESPONSE_BYTES_MAX);
    }

    /**
     * Reads the current context of a kubeconfig file. Nothing is sent.
     *
     * @throws IOException the file, or one that it names, cannot be used; the message says why
     */
    public static KubeconfigWebhook read(Path kubeconfig) throws IOException {
        return new KubeconfigWebhook(WebhookKubeconfig.read(kubeconfig));
    }

    /**
     * Posts JSON and returns the body of a 2xx response, which may have up to 1 MiB.
     *
     * @param timeout covers all attempts and the delays between them; one attempt takes at most 30
     *     s
     * @throws WebhookException the last attempt failed; the message is that of Go's client
     */
    public byte[] post(byte[] json, Duration timeout, Retries retries)
            throws WebhookException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        var backoff = retries.backoff();
        for (int attempt = 1; ; attempt++) {
            var limit = Collections.min(List.of(left(deadline), ATTEMPT_TIMEOUT));
            String failure;
            try {
                var response = calls.send("POST", kubeconfig.url(), headers(), json, limit);
                if (response.status() / 100 == 2) {
                    return response.body();
                }
                failure = WebhookCalls.errorMessage(response.status(), response.body());
                if (!TRANSIENT_STATUSES.contains(response.status())) {
                    throw new WebhookException(failure);
                }
            } catch (IOException e) {
                failure = e.getMessage();
            }
            if (attempt >= retries.attempts() || left(deadline).compareTo(backoff) <= 0) {
                throw new WebhookException(failure);
            }
            Thread.sleep(backoff);
            backoff = backoff.plus(backoff.dividedBy(2));
        }
    }

    private HttpHeaders headers() throws IOException {
        var headers = HttpHeaders.of("Content-Type", "application/json");
        return kubeconfig
                .authorization()
                .map(value -> headers.and("Authorization", value))
                .orElse(headers);
    }

    private static Duration left(long deadline) {
        return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
    }
}
