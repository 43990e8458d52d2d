package io.trireme.apiserver.registry.webhooks;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.Fields;
import io.trireme.api.patch.JsonPatch;
import io.trireme.api.patch.JsonPatch.Outcome;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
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

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Asks webhooks about writes: those that may change objects one after the other, in the order of
 * their configurations' names; the others at the same time. One that gives no answer is passed over
 * if its failure policy is Ignore, else the write fails.
 */
public final class AdmissionWebhooks implements Reviewer, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AdmissionWebhooks.class);
    private static final String GROUP = "admissionregistration.k8s.io";

    private final Derived<List<Webhook>> changing;
    private final Derived<List<Webhook>> judging;
    private final Surroundings around;
    private final WebhookCalls calls;
    private final Supplier<String> uids;

    /**
     * @param uids names what is asked, so that no answer is taken for another
     */
    public AdmissionWebhooks(Surroundings around, WebhookCalls calls, Supplier<String> uids) {
        this.around = around;
        this.calls = calls;
        this.uids = uids;
        changing = registered("mutatingwebhookconfigurations");
        judging = registered("validatingwebhookconfigurations");
    }

    private Derived<List<Webhook>> registered(String plural) {
        var resource = new GroupResource(GROUP, plural);
        return Derived.from(
                around.cached(),
                List.of(resource),
                () ->
                        around.cached().list(resource, "").stream()
                                .flatMap(one -> Fields.objects(one, "webhooks").stream())
                                .map(Webhook::of)
                                .toList());
    }

    @Override
    public boolean change(AdmissionRequest request, boolean again) throws InterruptedException {
        boolean changed = false;
        for (var webhook : changing.present()) {
            if (again && !webhook.again()) {
                continue;
            }
            var write = seenBy(webhook, request);
            if (write.isPresent()) {
                changed |= change(webhook, write.get());
            }
        }
        return changed;
    }

    private boolean change(Webhook webhook, SeenWrite write) throws InterruptedException {
        var answer = ask(webhook, write, write.object().isPresent());
        answer.ifPresent(one -> one.warnings().forEach(write.request().warnings()::add));
        answer.flatMap(one -> refusal(webhook, one))
                .ifPresent(
                        refusal -> {
                            throw refusal;
                        });
        var patch = answer.flatMap(Answer::patch);
        return patch.isPresent() && patched(webhook, write, patch.get());
    }

    private static boolean patched(Webhook webhook, SeenWrite write, JsonNode patch) {
        return switch (attempt(patch, write.object().orElseThrow())) {
            case Outcome.Patched(var object) -> write.replace(object);
            case Outcome.TestFailed(var why) -> throw unusable(webhook, why);
            case Outcome.Inapplicable(var why) -> throw unusable(webhook, why);
        };
    }

    private static Outcome attempt(JsonNode patch, ObjectNode object) {
        try {
            return JsonPatch.attempt(patch, object);
        } catch (ApiStatusException e) {
            return new Outcome.Inapplicable(e.status().message());
        }
    }

    private static ApiStatusException unusable(Webhook webhook, String why) {
        return new ApiStatusException(
                ApiStatus.internal(
                        "the patch of webhook "
                                + GoText.quoted(webhook.name())
                                + " cannot be applied: "
                                + why));
    }

    @Override
    public void judge(AdmissionRequest request) throws InterruptedException {
        var asked = new ArrayList<Callable<Verdict>>();
        for (var webhook : judging.present()) {
            seenBy(webhook, request).ifPresent(write -> asked.add(() -> verdict(webhook, write)));
        }
        if (asked.isEmpty()) {
            return;
        }
        var verdicts = new ArrayList<Verdict>();
        var names = Thread.ofVirtual().name("admission-webhook-", 0).factory();
        try (var threads = Executors.newThreadPerTaskExecutor(names)) {
            for (var verdict : threads.invokeAll(asked)) {
                verdicts.add(verdict.get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("webhook call failed", e.getCause());
        }
        verdicts.forEach(one -> one.warnings().forEach(request.warnings()::add));
        for (var verdict : verdicts) {
            if (verdict.refusal().isPresent()) {
                throw verdict.refusal().get();
            }
        }
    }

    private record Verdict(Optional<ApiStatusException> refusal, List<String> warnings) {}

    private Verdict verdict(Webhook webhook, SeenWrite write) throws InterruptedException {
        try {
            return ask(webhook, write, false)
                    .map(answer -> new Verdict(refusal(webhook, answer), answer.warnings()))
                    .orElse(new Verdict(Optional.empty(), List.of()));
        } catch (ApiStatusException e) {
            return new Verdict(Optional.of(e), List.of());
        }
    }

    /** The write as a webhook is asked about it; empty if it is not. */
    private Optional<SeenWrite> seenBy(Webhook webhook, AdmissionRequest request) {
        var write =
                webhook.constraints()
                        .version(request, around)
                        .map(version -> SeenWrite.of(request, version));
        if (write.isEmpty() || webhook.conditions().isEmpty()) {
            return write;
        }
        var match = webhook.conditions().match(around.values(write.get()));
        if (match.errors().isEmpty() || webhook.mayFail()) {
            return write.filter(_ -> match.holds());
        }
        throw Failures.forbidden(
                request.resource(), request.shownName(), joined(match.errors()), List.of());
    }

    private static String joined(List<String> errors) {
        return errors.size() == 1 ? errors.getFirst() : "[" + String.join(", ", errors) + "]";
    }

    /** Empty if there is none and none is needed. */
    private Optional<Answer> ask(Webhook webhook, SeenWrite write, boolean mayChange)
            throws InterruptedException {
        if (write.request().options().dryRun() && !webhook.harmless()) {
            throw Failures.badRequest(
                    "admission webhook "
                            + GoText.quoted(webhook.name())
                            + " does not support dry run");
        }
        var review = new AdmissionReview(webhook.reviewVersion(), uids.get());
        var question =
                review.question(
                        RequestDocument.of(write.request(), write.version()),
                        write.object(),
                        write.before());
        byte[] body;
        try {
            var address = WebhookAddress.of(webhook.clientConfig());
            body = calls.post(address, Json.write(question), webhook.limit());
        } catch (WebhookException | IllegalArgumentException e) {
            return withoutAnswer(webhook, "failed to call webhook: " + e.getMessage());
        }
        try {
            return Optional.of(review.answer(body, mayChange));
        } catch (WebhookException e) {
            return withoutAnswer(webhook, "received invalid webhook response: " + e.getMessage());
        }
    }

    private static Optional<Answer> withoutAnswer(Webhook webhook, String why) {
        String message = "failed calling webhook " + GoText.quoted(webhook.name()) + ": " + why;
        if (!webhook.mayFail()) {
            throw new ApiStatusException(ApiStatus.internal(message));
        }
        log.atWarn()
                .addKeyValue("webhook", webhook.name())
                .addKeyValue("reason", why)
                .log("webhook call failed; failing open");
        return Optional.empty();
    }

    private static Optional<ApiStatusException> refusal(Webhook webhook, Answer answer) {
        return answer.allowed()
                ? Optional.empty()
                : Optional.of(
                        new ApiStatusException(
                                WebhookRefusal.status(webhook.name(), answer.status())));
    }

    @Override
    public void close() {
        changing.close();
        judging.close();
    }
}
