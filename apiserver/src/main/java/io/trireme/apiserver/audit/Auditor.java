package io.trireme.apiserver.audit;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.http.ServerStartException;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.upstream.KubeconfigWebhook;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The audit policy and backends of one server. Any thread may use it. */
public final class Auditor implements AutoCloseable {
    private static final long QUEUE_BYTES = 16 << 20;
    private static final AuditQueue.Limits LOG_LIMITS =
            new AuditQueue.Limits(QUEUE_BYTES, 1000, Duration.ofMillis(100));

    private volatile AuditPolicy policy;
    private final InstantSource clock;
    private final List<AuditBackend> backends = new ArrayList<>();
    private final LabelledMetrics.Counter events;
    private final LabelledMetrics.Counter levels;
    private final LabelledMetrics.Counter errors;

    private Auditor(AuditPolicy policy, LabelledMetrics metrics, InstantSource clock) {
        this.policy = policy;
        this.clock = clock;
        this.events =
                metrics.counter("apiserver_audit_event_total", "Audit events that were generated.");
        this.levels =
                metrics.counter(
                        "apiserver_audit_level_total", "Requests, by audit level.", "level");
        this.errors =
                metrics.counter(
                        "apiserver_audit_error_total",
                        "Audit events that were dropped, by the plugin that failed.",
                        "plugin");
    }

    /** An auditor that records nothing. */
    public static Auditor off() {
        return new Auditor(
                new AuditPolicy(List.of()), new LabelledMetrics(), InstantSource.system());
    }

    /**
     * Reads the configured files.
     *
     * @throws ServerStartException a file cannot be used
     */
    public static Auditor open(AuditConfig config, LabelledMetrics metrics, InstantSource clock) {
        if (config.equals(AuditConfig.OFF)) {
            return off();
        }
        var policy = config.policyFile().map(Auditor::readPolicy).orElseGet(AuditPolicy::defaults);
        var auditor = new Auditor(policy, metrics, clock);
        config.log().map(auditor::logBackend).ifPresent(auditor.backends::add);
        config.webhook().map(auditor::webhookBackend).ifPresent(auditor.backends::add);
        return auditor;
    }

    /**
     * Reads the policy and the webhook's kubeconfig, and opens nothing.
     *
     * @throws ServerStartException a file cannot be used
     */
    public static void validate(AuditConfig config) {
        var withoutLog = new AuditConfig(config.policyFile(), Optional.empty(), config.webhook());
        var _ = open(withoutLog, new LabelledMetrics(), InstantSource.system());
    }

    /** Evaluates later requests by another policy, or by the default one. */
    public void reloadPolicy(Optional<Path> file) {
        policy = file.map(Auditor::readPolicy).orElseGet(AuditPolicy::defaults);
    }

    /** Starts the backends' threads. */
    public void start() {
        events.initialize();
        backends.forEach(AuditBackend::start);
    }

    private static AuditPolicy readPolicy(Path file) {
        try {
            return AuditPolicy.parse(Files.readAllBytes(file));
        } catch (IOException | IllegalArgumentException e) {
            throw ServerStartException.unusable("audit policy", file, e);
        }
    }

    /** A log with a reserve ranks below the store, so it must not prevent a start either. */
    private AuditBackend logBackend(AuditConfig.Log log) {
        var sink = new LogSink(log, clock);
        try {
            if (log.reserveBytes() == 0) {
                sink.check();
            }
        } catch (IOException e) {
            throw ServerStartException.unusable("audit log", log.path(), e);
        }
        // File I/O would occupy one of the few carriers of virtual threads.
        return new AuditBackend("log", sink, LOG_LIMITS, Thread.ofPlatform().daemon(), errors);
    }

    private AuditBackend webhookBackend(AuditConfig.Webhook webhook) {
        try {
            var client = KubeconfigWebhook.read(webhook.kubeconfig());
            return new AuditBackend(
                    "webhook",
                    new WebhookSink(client, webhook.initialBackoff()),
                    new AuditQueue.Limits(QUEUE_BYTES, webhook.batchSize(), webhook.batchWait()),
                    Thread.ofVirtual(),
                    errors);
        } catch (IOException e) {
            throw ServerStartException.unusable(
                    "audit webhook configuration", webhook.kubeconfig(), e);
        }
    }

    /** Begins the audit of a request that has just arrived. */
    public RequestAudit begin(String id, ApiRequest request, RequestInfo info) {
        return new RequestAudit(this, id, request, info, clock);
    }

    AuditRule.Detail evaluate(RequestInfo info, User user) {
        if (backends.isEmpty()) {
            return AuditRule.Detail.NONE;
        }
        var detail = policy.evaluate(info, user);
        levels.increment(detail.level().toString());
        return detail;
    }

    void record(AuditEvent event) {
        events.increment();
        for (var backend : backends) {
            backend.offer(event);
        }
    }

    /** Writes the queued events, for a bounded time. */
    @Override
    public void close() {
        backends.forEach(AuditBackend::close);
    }
}
