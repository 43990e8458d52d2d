package io.trireme.chaostests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.clients.Flow.ManifestFile;
import io.trireme.chaostests.clients.Flow.Step;

import org.junit.jupiter.api.Test;

import java.util.List;

final class FlowTest {
    @Test
    void filesAndCommandsAreRead() {
        var flow =
                Flow.parse(
                        """
                        # A page
                        --- file pod.yaml
                        kind: Pod
                        --- end

                        $ kubectl apply -f pod.yaml
                        pod/a created

                        # It is there.
                        $ kubectl get pod b
                        Error …
                        exit 1
                        """);

        assertEquals(List.of(new ManifestFile("pod.yaml", "kind: Pod\n")), flow.files());
        assertEquals(
                List.of(
                        new Step(6, "kubectl apply -f pod.yaml", List.of("pod/a created"), 0),
                        new Step(10, "kubectl get pod b", List.of("Error …"), 1)),
                flow.steps());
    }

    @Test
    void clearingComesAfterTheClusterWasLeftAlone() {
        var flow = Flow.parse("$ make\n\n--- left alone\n\n$ clear\n");

        assertEquals(List.of(new Step(1, "make", List.of(), 0)), flow.steps());
        assertEquals(List.of(new Step(5, "clear", List.of(), 0)), flow.clearing());
    }

    @Test
    void whatIsNoPartOfAFlowIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> Flow.parse("kubectl get pods"));
        assertThrows(IllegalArgumentException.class, () -> Flow.parse("--- file a.yaml\nkind: A"));
    }

    @Test
    void onlyQuestionsAreAskedAgain() {
        assertTrue(step("kubectl get pods").isQuestion());
        assertTrue(step("kubectl describe -n kube-public cm").isQuestion());
        assertFalse(step("kubectl delete pod get ").isQuestion());
    }

    @Test
    void agesAndPaddingMayDiffer() {
        var step = step("kubectl get pods", "NAME   READY  AGE", "web-…  1/1    18s");

        assertTrue(step.allows("NAME      READY   AGE\nweb-x7d   1/1     2m3s\n"));
        assertFalse(step.allows("NAME      READY   AGE\nweb-x7d   0/1     2m3s\n"));
        assertFalse(step.allows("NAME READY AGE\nweb-x7d 1/1 2s\nweb-abc 1/1 3s\n"));
    }

    @Test
    void dotsAloneStandForAnyLines() {
        var step = step("kubectl rollout status ds/a", "…", "rolled out");

        assertTrue(step.allows("rolled out\n"));
        assertTrue(step.allows("waiting\nstill waiting\nrolled out\n"));
        assertFalse(step.allows("waiting\n"));
        assertFalse(step("kubectl delete pod a").allows("pod deleted\n"));
    }

    private static Step step(String command, String... printed) {
        return new Step(1, command, List.of(printed), 0);
    }
}
