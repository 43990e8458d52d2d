package io.trireme.apiserver.audit;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.BodyFormats;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodyWriter;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.TokenRemarks;
import io.trireme.apiserver.User;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The audit of one request. The request chain reports each step, and this class generates the
 * events that the policy asks for. One thread uses it at a time.
 */
public final class RequestAudit {
    /** The user of an event whose request failed authentication. */
    private static final User NOBODY = User.of("");

    /** A larger response to a delete is the object and not a Status. */
    private static final int SUCCESS_STATUS_BYTES_MAX = 1024;

    private final Auditor auditor;
    private final String id;
    private final ApiRequest request;
    private final RequestInfo info;
    private final InstantSource clock;
    private final Instant received;

    /** Null while the policy has not asked for events, and after the last event. */
    private AuditEvent.Request audited;

    private AuditAnnotations annotations = AuditAnnotations.DISCARDED;
    private final TokenRemarks token = new TokenRemarks();
    private boolean authenticated;
    private Optional<ImpersonatedUser> impersonated = Optional.empty();
    private boolean authorized;
    private AuditStage lastStage = AuditStage.RESPONSE_COMPLETE;
    private int code;
    private AuditedBody responseBody = AuditedBody.NONE;

    RequestAudit(
            Auditor auditor, String id, ApiRequest request, RequestInfo info, InstantSource clock) {
        this.auditor = auditor;
        this.id = id;
        this.request = request;
        this.info = info;
        this.clock = clock;
        this.received = clock.instant();
    }

    /** The remarks for authentication to add to. The events get their annotations. */
    public TokenRemarks token() {
        return token;
    }

    /** Evaluates the policy for the caller, whom impersonation does not hide. */
    public void authenticated(User caller) {
        authenticated = true;
        evaluate(caller);
        record(AuditStage.REQUEST_RECEIVED);
    }

    /** The annotations for the steps after authentication to add to. */
    public AuditAnnotations annotations() {
        return annotations;
    }

    public void impersonated(ImpersonatedUser user) {
        impersonated = Optional.of(user);
    }

    /** Allows the request's body to be recorded. */
    public void authorized() {
        authorized = true;
    }

    /** Notes that the handler threw an unexpected exception. */
    public void panicked() {
        lastStage = AuditStage.PANIC;
    }

    /**
     * Notes the response, and returns the one to send in its place. A streamed body calls {@link
     * #complete} at its end.
     */
    public ApiReply responding(ApiReply reply) {
        if (!authenticated) {
            // Kubernetes records a failed authentication in this one stage.
            lastStage = AuditStage.RESPONSE_STARTED;
            evaluate(NOBODY);
        }
        if (audited == null) {
            return reply;
        }
        code = reply.status();
        if (reply instanceof ApiReply.Full full && (recordsResponse() || mayBeStatus(full))) {
            responseBody = AuditedBody.of(BodyFormats.mediaType(full.headers()), full.body());
        }
        if (info.longRunning() && lastStage == AuditStage.RESPONSE_COMPLETE) {
            record(AuditStage.RESPONSE_STARTED);
        }
        return reply instanceof ApiReply.Streaming streaming
                ? new ApiReply.Streaming(code, reply.headers(), new AuditedWriter(streaming))
                : reply;
    }

    /** Generates the last event. Further calls do nothing. */
    public void complete() {
        record(lastStage);
        audited = null;
    }

    private void evaluate(User user) {
        var detail = auditor.evaluate(info, user);
        if (detail.level() == AuditLevel.NONE) {
            return;
        }
        annotations = new AuditAnnotations();
        token.annotations().forEach(annotations::put);
        if (detail.level().includes(AuditLevel.REQUEST)) {
            annotations.includeBodies();
        }
        audited =
                new AuditEvent.Request(
                        id,
                        detail,
                        received,
                        info,
                        request.query().raw(),
                        user,
                        request.headers().first("User-Agent").orElse(""),
                        request.headers().first("X-Forwarded-For").orElse(""),
                        request.headers().first("X-Real-Ip").orElse(""),
                        request.remoteAddress());
    }

    private boolean recordsResponse() {
        return recordsObjects(AuditLevel.REQUEST_RESPONSE);
    }

    /** Kubernetes records no bodies of non-resource requests, watches or streams. */
    private boolean recordsObjects(AuditLevel level) {
        return audited.detail().level().includes(level)
                && info.resourceRequest()
                && !info.longRunning();
    }

    private boolean mayBeStatus(ApiReply.Full reply) {
        return reply.status() >= 400
                || (info.verb().equals("delete")
                        && reply.body().length <= SUCCESS_STATUS_BYTES_MAX);
    }

    private void record(AuditStage stage) {
        if (audited == null || audited.detail().omitStages().contains(stage)) {
            return;
        }
        var requestBody =
                authorized && !info.readOnly() && recordsObjects(AuditLevel.REQUEST)
                        ? AuditedBody.of(BodyFormats.mediaType(request.headers()), request.body())
                        : AuditedBody.NONE;
        auditor.record(
                new AuditEvent(
                        audited,
                        stage,
                        stage == AuditStage.REQUEST_RECEIVED ? received : clock.instant(),
                        impersonated,
                        authorized,
                        annotations.object(),
                        annotations.snapshot(),
                        code,
                        requestBody,
                        responseBody));
    }

    /** Completes the audit at the end of a streamed body, which it keeps if the policy says so. */
    private final class AuditedWriter implements BodyWriter {
        private final ApiReply.Streaming reply;
        private final boolean kept = recordsResponse();

        AuditedWriter(ApiReply.Streaming reply) {
            this.reply = reply;
        }

        @Override
        public void writeTo(BodySink sink) throws IOException, InterruptedException {
            try {
                if (kept) {
                    var copying = new CopyingSink(sink);
                    reply.writer().writeTo(copying);
                    responseBody = copying.body(BodyFormats.mediaType(reply.headers()));
                } else {
                    reply.writer().writeTo(sink);
                }
            } finally {
                complete();
            }
        }

        @Override
        public void abandon() {
            reply.writer().abandon();
            complete();
        }
    }
}
