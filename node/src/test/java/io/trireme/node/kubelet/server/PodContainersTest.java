package io.trireme.node.kubelet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.status.ApiStatusException;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PodContainersTest {
    private static final String LAST_RUN =
            ", 'lastState': {'terminated': {'containerID': 'containerd://old'}}";

    private static Pod pod(String state) {
        String json =
                """
                {'metadata': {'name': 'p'},
                 'spec': {'containers': [{'name': 'c'}], 'initContainers': [{'name': 'i'}]},
                 'status': {'containerStatuses': [
                   {'name': 'c', 'containerID': 'containerd://now', 'state': %s}]}}
                """
                        .formatted(state);
        return ObjectCodec.read(json.replace('\'', '"').getBytes(UTF_8), Pod.class);
    }

    private static String rejection(Executable call) {
        var status = assertThrows(ApiStatusException.class, call).status();
        return status.code() + " " + status.message();
    }

    @Test
    void runningContainerHasItsOwnLogAndThePreviousOne() {
        var pod = pod("{'running': {}}" + LAST_RUN);
        assertEquals("now", PodContainers.requireWithLog(pod, "c", false));
        assertEquals("old", PodContainers.requireWithLog(pod, "c", true));
        assertEquals("now", PodContainers.requireRunning(pod, "c"));
    }

    @Test
    void terminatedContainerHasALogButCannotExec() {
        var pod = pod("{'terminated': {'containerID': 'containerd://now'}}" + LAST_RUN);
        assertEquals("now", PodContainers.requireWithLog(pod, "c", false));
        assertEquals(
                "500 container not found (\"c\")",
                rejection(() -> PodContainers.requireRunning(pod, "c")));
    }

    @Test
    void crashLoopShowsTheLastRun() {
        assertEquals(
                "old",
                PodContainers.requireWithLog(
                        pod("{'waiting': {'reason': 'CrashLoopBackOff'}}" + LAST_RUN), "c", false));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'waiting': {'reason': 'PodInitializing'}} | c | false | 400 container "c" in pod "p" is waiting to start: PodInitializing
                    {'waiting': {'reason': 'ErrImagePull'}}    | c | false | 400 container "c" in pod "p" is waiting to start: image can't be pulled
                    {}                 | c | false | 400 container "c" in pod "p" is waiting to start - no logs yet
                    {'terminated': {}} | c | false | 400 container "c" in pod "p" is terminated
                    {'running': {}}    | c | true  | 400 previous terminated container "c" in pod "p" not found
                    {'running': {}}    | i | false | 400 container "i" in pod "p" is not available
                    {'running': {}}    | x | false | 404 container "x" not found in pod "p"
                    """)
    void missingLogHasKubernetesMessage(
            String state, String name, boolean previous, String expected) {
        assertEquals(
                expected,
                rejection(() -> PodContainers.requireWithLog(pod(state), name, previous)));
    }
}
