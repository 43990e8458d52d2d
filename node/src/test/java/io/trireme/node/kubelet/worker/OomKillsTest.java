package io.trireme.node.kubelet.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.RuntimePod;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

final class OomKillsTest {
    private long kernelCount;
    private final OomKills kills = new OomKills(() -> kernelCount);

    /** Containers are {@code ID} while they run, and then {@code ID:EXIT_CODE:REASON}. */
    private String observe(String... containers) throws IOException {
        var runtime = new RuntimePod(List.of(), Stream.of(containers).map(this::instance).toList());
        return kills.mark(runtime).containers().stream()
                .filter(ContainerInstance::exited)
                .map(exit -> exit.id() + "=" + exit.status().getReason())
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private ContainerInstance instance(String container) {
        String[] fields = container.split(":", -1);
        var status =
                Cri.ContainerStatus.newBuilder()
                        .setId(fields[0])
                        .setState(Cri.ContainerState.CONTAINER_RUNNING);
        if (fields.length > 1) {
            status.setState(Cri.ContainerState.CONTAINER_EXITED)
                    .setExitCode(Integer.parseInt(fields[1]))
                    .setReason(fields[2]);
        }
        return new ContainerInstance(status.build(), "s", Duration.ZERO);
    }

    @Test
    void killThatTheRuntimeMissedIsNamedAndStaysSo() throws IOException {
        observe("a");
        kernelCount = 2;
        observe("a");

        assertEquals("a=OOMKilled", observe("a:137:Error"));
        assertEquals("a=OOMKilled b=Error", observe("a:137:Error", "b:137:Error"));
    }

    @Test
    void otherExitsKeepTheirReason() throws IOException {
        observe("a", "b");
        assertEquals("a=Error", observe("a:137:Error", "b"));

        kernelCount = 1;
        assertEquals("a=Error b=Error", observe("a:137:Error", "b:1:Error"));
    }

    @Test
    void killThatTheRuntimeReportedExplainsNoOtherExit() throws IOException {
        observe("a", "b", "c");
        kernelCount = 3;
        observe("a:137:OOMKilled", "b:137:Error", "c");

        assertEquals(
                "a=OOMKilled b=Error c=Error",
                observe("a:137:OOMKilled", "b:137:Error", "c:137:Error"));
    }

    @Test
    void killBeforeTheAgentStartedExplainsNoLaterExit() throws IOException {
        kernelCount = 1;
        observe("a");

        assertEquals("a=Error", observe("a:137:Error"));
    }
}
