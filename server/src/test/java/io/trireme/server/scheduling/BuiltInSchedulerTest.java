package io.trireme.server.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.ConfigException;
import io.trireme.config.SchedulerSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

final class BuiltInSchedulerTest {
    @TempDir Path directory;

    private static String failure(Path file) {
        return assertThrows(
                        ConfigException.class,
                        () -> BuiltInScheduler.of(new SchedulerSettings(true, Optional.of(file))))
                .getMessage();
    }

    @Test
    void unknownPluginArgumentStopsTheStart() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("scheduler.yaml"),
                        """
                        apiVersion: kubescheduler.config.k8s.io/v1
                        kind: KubeSchedulerConfiguration
                        profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {strategy: MostAllocated}}]}]
                        """);
        String message = failure(file);
        assertTrue(message.startsWith("scheduler-config " + file), message);
        assertTrue(message.contains("NodeResourcesFitArgs: unknown field \"strategy\""), message);
    }

    @Test
    void missingFileStopsTheStart() {
        Path file = directory.resolve("absent.yaml");
        assertEquals("the scheduler-config " + file + " does not exist", failure(file));
    }

    @Test
    void exampleOfTheManualIsValid() throws IOException {
        String manual = Files.readString(Path.of("../docs/reference/scheduler.md"));
        Path file =
                Files.writeString(
                        directory.resolve("scheduler.yaml"),
                        manual.replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1"));
        assertTrue(
                BuiltInScheduler.of(new SchedulerSettings(true, Optional.of(file)))
                        .metrics()
                        .isPresent());
    }

    @Test
    void attemptsAreReportedBeforeTheFirst() {
        var scheduler = BuiltInScheduler.of(new SchedulerSettings(true, Optional.empty()));

        String text =
                PrometheusText.of(
                        new LabelledMetrics(),
                        new MetricRegistry(),
                        List.of(scheduler.metrics().orElseThrow()));

        for (String result : List.of("scheduled", "unschedulable", "error")) {
            String sample =
                    "scheduler_schedule_attempts_total{profile=\"default-scheduler\",result=\"%s\"} 0\n"
                            .formatted(result);
            assertTrue(text.contains(sample), text);
        }
    }

    @Test
    void disabledSchedulerNeitherOpensNorExplains() {
        var scheduler = BuiltInScheduler.of(new SchedulerSettings(false, Optional.empty()));
        assertEquals(Optional.empty(), scheduler.open(null, null, null, null, null, null));
        assertThrows(IllegalArgumentException.class, () -> scheduler.evaluate(new Pod()));
    }
}
