package io.trireme.apiserver.registry.webhooks;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.patch.JsonPatch;
import io.trireme.api.patch.JsonPatch.Outcome;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.TimeLeft;
import io.trireme.apiserver.WaitingTime;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.admission.Reinvocation;
import io.trireme.apiserver.registry.admission.RequestDocument;
import io.trireme.apiserver.registry.admission.Reviewer;
import io.trireme.apiserver.registry.admission.SeenWrite;
import io.trireme.apiserver.registry.admission.Surroundings;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.webhooks.AdmissionReview.Answer;
import io.trireme.apiserver.upstream.WebhookAddress;
import io.trireme.apiserver.upstream.WebhookCalls;
import io.trireme.apiserver.upstream.WebhookException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * The admission webhooks. Mutating ones are called one after the other, in the order of their
 * configurations' names; validating ones in parallel. A failed call is skipped if the webhook's
 * failure policy is Ignore, and fails the request otherwise.
 */
public final class AdmissionWebhooks implements Reviewer, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AdmissionWebhooks.class);
    private static final String FAILING_CLOSED = "webhook call failed; failing closed";

    /** Webhooks never see this group, so a broken one can always be removed. */
    private static final String GROUP = "admissionregistration.k8s.io";

    private final Derived<List<Webhook>> mutating;
    private final Derived<List<Webhook>> validating;
    private final Surroundings around;
    private final WebhookCalls calls;
    private final Supplier<String> uids;

    /**
     * @param uids identifies each review, so that a response is matched with its request
     */
    public AdmissionWebhooks(Surroundings around, WebhookCalls calls, Supplier<String> uids) {
        this.around = around;
        this.calls = calls;
        this.uids = uids;
        mutating = registered("mutatingwebhookconfigurations");
        validating = registered("validatingwebhookconfigurations");
    }

    private Derived<List<Webhook>> registered(String plural) {
        var resource = new GroupResource(GROUP, plural);
        return Derived.from(
                around.cached(),
                List.of(resource),
                () ->
                        around.cached().stream(resource, "")
                                .flatMap(one -> Webhook.allOf(one).stream())
                                .toList());
    }

    @Override
    public void change(AdmissionRequest request, Reinvocation reinvocation)
            throws InterruptedException {
        var webhooks = mutating.present();
        for (int index = 0; index < webhooks.size(); index++) {
            var webhook = webhooks.get(index);
            var key = List.of(webhook.configuration(), webhook.name());
            if (reinvocation.round() > 0 && !(webhook.again() && reinvocation.changedAfter(key))) {
                continue;
            }
            var write = seenBy(webhook, request);
            if (write.isPresent()) {
                if (mutate(
                        webhook,
                        write.get(),
                        WebhookAudit.mutating(webhook, reinvocation.round(), index))) {
                    reinvocation.recordChange();
                }
                reinvocation.recordInvocation(key);
            }
        }
    }

    /** Returns whether the object changed. */
    private boolean mutate(Webhook webhook, SeenWrite write, WebhookAudit audit)
            throws InterruptedException {
        boolean changed = false;
        try {
            var answer = call(webhook, write, true);
            audit.responded(answer);
            answer.warnings().forEach(write.request().warnings()::add);
            requireAllowed(webhook, answer);
            var patch = answer.operations();
            if (!patch.isEmpty()) {
                changed = applyPatch(webhook, write, patch);
                audit.patched(patch);
            }
        } catch (WebhookException e) {
            failOpen(webhook, e, audit);
        } finally {
            audit.mutated(changed);
        }
        return changed;
    }

    private static boolean applyPatch(Webhook webhook, SeenWrite write, JsonNode patch) {
        String name = GoText.quoted(webhook.name());
        if (write.object().isEmpty()) {
            warning(webhook, "it sent a patch for an operation without an object")
                    .log(FAILING_CLOSED);
            throw internal(
                    "admission webhook "
                            + name
                            + " attempted to modify the object, which is not supported for this operation");
        }
        String problem;
        try {
            switch (JsonPatch.attempt(patch, write.object().get())) {
                case Outcome.Patched(var object) -> {
                    return write.replace(object);
                }
                case Outcome.TestFailed(var why) -> problem = why;
                case Outcome.Inapplicable(var why) -> problem = why;
            }
        } catch (ApiStatusException e) {
            problem = e.status().message();
        }
        // The problem may quote the object, which can be a Secret.
        warning(webhook, "its patch cannot be applied").log(FAILING_CLOSED);
        throw internal("the patch of webhook " + name + " cannot be applied: " + problem);
    }

    @Override
    public void judge(AdmissionRequest request) throws InterruptedException {
        var tasks = new ArrayList<Callable<Result>>();
        var deadline = ScopedValue.where(TimeLeft.CURRENT, TimeLeft.current());
        for (var webhook : validating.present()) {
            var write = seenBy(webhook, request);
            if (write.isPresent()) {
                var audit = WebhookAudit.validating(webhook, tasks.size());
                tasks.add(() -> deadline.call(() -> validate(webhook, write.get(), audit)));
            }
        }
        if (tasks.isEmpty()) {
            return;
        }
        var results = new ArrayList<Result>();
        var names = Thread.ofVirtual().name("admission-webhook-", 0).factory();
        // The calls have threads of their own, so their common wait counts once.
        try (var _ = WaitingTime.start();
                var threads = Executors.newThreadPerTaskExecutor(names)) {
            for (var result : threads.invokeAll(tasks)) {
                results.add(result.get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("webhook call failed", e.getCause());
        }
        results.forEach(one -> one.warnings().forEach(request.warnings()::add));
        for (var result : results) {
            if (result.denial().isPresent()) {
                throw result.denial().get();
            }
        }
    }

    private record Result(Optional<ApiStatusException> denial, List<String> warnings) {}

    private Result validate(Webhook webhook, SeenWrite write, WebhookAudit audit)
            throws InterruptedException {
        List<String> warnings = List.of();
        try {
            try {
                var answer = call(webhook, write, false);
                audit.responded(answer);
                warnings = answer.warnings();
                requireAllowed(webhook, answer);
            } catch (WebhookException e) {
                failOpen(webhook, e, audit);
            }
            return new Result(Optional.empty(), warnings);
        } catch (ApiStatusException e) {
            return new Result(Optional.of(e), warnings);
        }
    }

    /** The request in the version that a webhook matches; empty if it does not match. */
    private Optional<SeenWrite> seenBy(Webhook webhook, AdmissionRequest request) {
        if (request.resource().group().equals(GROUP)) {
            return Optional.empty();
        }
        var write =
                webhook.constraints()
                        .match(request, around)
                        .map(matched -> SeenWrite.of(request, matched, around));
        if (write.isEmpty() || webhook.conditions().isEmpty()) {
            return write;
        }
        var match = webhook.conditions().match(around.values(write.get()));
        if (match.errors().isEmpty() || webhook.mayFail()) {
            return write.filter(_ -> match.holds());
        }
        throw request.forbidden(joined(match.errors()));
    }

    private static String joined(List<String> errors) {
        return errors.size() == 1 ? errors.getFirst() : "[" + String.join(", ", errors) + "]";
    }

    private Answer call(Webhook webhook, SeenWrite write, boolean mayChange)
            throws WebhookException, InterruptedException {
        if (write.request().options().dryRun() && !webhook.harmless()) {
            throw Failures.badRequest(
                    "admission webhook "
                            + GoText.quoted(webhook.name())
                            + " does not support dry run");
        }
        var review = new AdmissionReview(webhook.reviewVersion(), uids.get());
        var question = review.question(RequestDocument.of(write), write.object(), write.before());
        byte[] body;
        try (var _ = WaitingTime.start()) {
            body =
                    calls.post(
                            WebhookAddress.of(webhook.clientConfig()),
                            Json.write(question),
                            webhook.limit());
        } catch (WebhookException | IllegalArgumentException e) {
            throw new WebhookException("failed to call webhook: " + e.getMessage());
        }
        try {
            return review.answer(body, mayChange);
        } catch (WebhookException e) {
            throw new WebhookException("received invalid webhook response: " + e.getMessage());
        }
    }

    /** Continues after a failed call, or throws if the failure policy is Fail. */
    private static void failOpen(Webhook webhook, WebhookException failure, WebhookAudit audit) {
        if (!webhook.mayFail()) {
            warning(webhook, failure.getMessage()).log(FAILING_CLOSED);
            throw internal(
                    "failed calling webhook "
                            + GoText.quoted(webhook.name())
                            + ": "
                            + failure.getMessage());
        }
        audit.failedOpen();
        warning(webhook, failure.getMessage()).log("webhook call failed; failing open");
    }

    private static LoggingEventBuilder warning(Webhook webhook, String reason) {
        return log.atWarn()
                .addKeyValue("webhook", webhook.name())
                .addKeyValue("configuration", webhook.configuration())
                .addKeyValue("reason", WebhookException.forLog(reason));
    }

    private static void requireAllowed(Webhook webhook, Answer answer) {
        if (!answer.allowed()) {
            throw new ApiStatusException(WebhookDenial.status(webhook.name(), answer.status()));
        }
    }

    private static ApiStatusException internal(String message) {
        return new ApiStatusException(ApiStatus.internal(message));
    }

    @Override
    public void close() {
        mutating.close();
        validating.close();
    }
}
