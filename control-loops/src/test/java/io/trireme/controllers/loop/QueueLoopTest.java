package io.trireme.controllers.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.queue.Reconciler;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

class QueueLoopTest {
    private static final ApiStatus MISSING =
            new ApiStatus(404, "NotFound", "gone", Optional.empty());

    @Test
    void missingObjectIsLookedForAgainSoon() throws InterruptedException {
        assertTrue(answerTo(MISSING).isPresent());
    }

    @Test
    void objectThatStaysMissingIsAFailureUntilAllIsWell() throws InterruptedException {
        var answers = new ArrayDeque<>(List.of(MISSING, MISSING, MISSING));
        Reconciler<String> loop =
                QueueLoop.unlessGone(_ -> {
                    if (answers.isEmpty()) {
                        return Optional.empty();
                    }
                    throw new ApiClientException(answers.pop());
                });

        assertTrue(loop.reconcile("shop/web").isPresent());
        assertThrows(ApiClientException.class, () -> loop.reconcile("shop/web"));
        assertThrows(ApiClientException.class, () -> loop.reconcile("shop/web"));
        assertEquals(Optional.empty(), loop.reconcile("shop/web"));
        answers.push(MISSING);
        assertTrue(loop.reconcile("shop/web").isPresent());
    }

    @Test
    void namespaceThatGoesIsLeftAlone() throws InterruptedException {
        var cause = new ApiStatus.Cause("NamespaceTerminating", "shop is going", "");
        var details = new ApiStatus.Details("", "", "", "", List.of(cause), 0);

        assertEquals(
                Optional.empty(),
                answerTo(new ApiStatus(403, "Forbidden", "no", Optional.of(details))));
    }

    @Test
    void otherRefusalsAreTriedAgain() {
        assertThrows(
                ApiClientException.class,
                () -> answerTo(new ApiStatus(403, "Forbidden", "no", Optional.empty())));
    }

    private static Optional<Duration> answerTo(ApiStatus refusal) throws InterruptedException {
        return QueueLoop.<String>unlessGone(
                        _ -> {
                            throw new ApiClientException(refusal);
                        })
                .reconcile("shop/web");
    }
}
