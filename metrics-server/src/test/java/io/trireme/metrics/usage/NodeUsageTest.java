package io.trireme.metrics.usage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

final class NodeUsageTest {
    private static final PodName WEB = new PodName("shop", "web");
    private static final long EPOCH = 1_800_000_000;
    private static final long LONG_AGO = -3600;

    private NodeUsage usage = NodeUsage.NONE;

    /** Times are in seconds from {@link #EPOCH}. */
    private static String container(String name, long start, long time, String cpuSeconds) {
        return """
        container_cpu_usage_seconds_total{container="%1$s",namespace="shop",pod="web"} %4$s %3$d000
        container_memory_working_set_bytes{container="%1$s",namespace="shop",pod="web"} 4096 %3$d000
        container_start_time_seconds{container="%1$s",namespace="shop",pod="web"} %2$d
        """
                .formatted(name, EPOCH + start, EPOCH + time, cpuSeconds);
    }

    private void scrape(String text) {
        usage = usage.after(Scrape.parse(text), 4);
    }

    /** The millicores of the only container after a scrape. */
    private Optional<Long> scrape(long start, long time, String cpuSeconds) {
        scrape(container("main", start, time, cpuSeconds));
        return Optional.ofNullable(usage.containers(WEB).get("main"))
                .map(found -> found.nanoCores() / 1_000_000);
    }

    @Test
    void readsTheStockKubeletsText() {
        String text =
                """
                # HELP container_cpu_usage_seconds_total [STABLE] Cumulative cpu time
                # TYPE container_cpu_usage_seconds_total counter
                container_cpu_usage_seconds_total{container="main",namespace="shop",pod="web"} %1$s %2$d
                container_memory_working_set_bytes{container="main",namespace="shop",pod="web"} 1.253376e+06 %2$d
                container_start_time_seconds{container="main",namespace="shop",pod="web"} 1.7000000001234567e+09
                container_swap_usage_bytes{container="main",namespace="shop",pod="web"} 0 %2$d
                node_cpu_usage_seconds_total %1$s %2$d
                node_memory_working_set_bytes 1.616273408e+09 %2$d
                pod_cpu_usage_seconds_total{namespace="shop",pod="web"} 99 %2$d
                resource_scrape_error 0
                """;
        scrape(text.formatted("100.5", 1_800_000_000_000L));
        assertEquals(Optional.empty(), usage.findNode());
        scrape(text.formatted("103.625", 1_800_000_012_500L).replace("\n", "\r\n"));
        var time = Instant.ofEpochMilli(1_800_000_012_500L);
        var window = Duration.ofMillis(12_500);
        assertEquals(
                Optional.of(new Usage(time, window, 250_000_000, 1_616_273_408)), usage.findNode());
        assertEquals(
                Map.of("main", new Usage(time, window, 250_000_000, 1_253_376)),
                usage.containers(WEB));
    }

    @Test
    void counterResetLeavesOneGap() {
        scrape(LONG_AGO, 0, "500");
        assertEquals(Optional.empty(), scrape(LONG_AGO, 10, "1"));
        assertEquals(Optional.of(200L), scrape(LONG_AGO, 20, "3"));
    }

    @Test
    void restartedContainerIsMeasuredFromItsStart() {
        scrape(LONG_AGO, 0, "1");
        assertEquals(Optional.of(500L), scrape(6, 10, "2"));
    }

    @Test
    void containerThatHasJustStartedHasNoRate() {
        assertEquals(Optional.empty(), scrape(9, 10, "0.9"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e9", "1e300", "+Inf", "NaN", "-5"})
    void impossibleCounterLeavesAGapAndIsForgotten(String counter) {
        scrape(LONG_AGO, 0, "10");
        assertEquals(Optional.empty(), scrape(LONG_AGO, 10, counter));
        assertEquals(Optional.empty(), scrape(LONG_AGO, 20, "12"));
        assertEquals(Optional.of(100L), scrape(LONG_AGO, 30, "13"));
    }

    @ParameterizedTest
    @ValueSource(longs = {-600, 600})
    void stepOfTheKubeletsClockLeavesOneGap(long step) {
        scrape(LONG_AGO, 0, "10");
        assertEquals(Optional.empty(), scrape(LONG_AGO, step, "11"));
        assertEquals(Optional.of(100L), scrape(LONG_AGO, step + 10, "12"));
    }

    @Test
    void repeatedReadingKeepsItsRateOnlyOnce() {
        scrape(LONG_AGO, 0, "10");
        scrape(LONG_AGO, 10, "11");
        assertEquals(Optional.of(100L), scrape(LONG_AGO, 10, "11"));
        assertEquals(Optional.empty(), scrape(LONG_AGO, 10, "11"));
        assertEquals(Optional.of(50L), scrape(LONG_AGO, 30, "12"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "NaN"})
    void podHasNoUsageWhileOneContainerHasNone(String sidecar) {
        scrape(container("main", LONG_AGO, 0, "1"));
        scrape(container("main", LONG_AGO, 10, "2") + container("side", LONG_AGO, 10, sidecar));
        assertEquals(Map.of(), usage.containers(WEB));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    <html>502</html> | the response has no resource metrics
                    node_cpu_usage_seconds_total lots 1 | line 1: not a number
                    node_cpu_usage_seconds_total | line 1: not a number
                    container_start_time_seconds{pod="a | line 1: unterminated labels
                    container_start_time_seconds{pod="a\\ | line 1: unterminated labels
                    container_start_time_seconds{pod="a"} 1 | line 1: the label namespace is missing or too long
                    """)
    void garbageIsRejectedWithItsCause(String text, String message) {
        assertEquals(
                message,
                assertThrows(IllegalArgumentException.class, () -> Scrape.parse(text))
                        .getMessage());
    }

    @Test
    void numberOfContainersIsBounded() {
        String text =
                IntStream.rangeClosed(0, Scrape.CONTAINERS_MAX)
                        .mapToObj(i -> container("c" + i, 0, 0, "1"))
                        .collect(Collectors.joining());
        var failure = assertThrows(IllegalArgumentException.class, () -> Scrape.parse(text));
        assertTrue(failure.getMessage().endsWith("more than 4096 containers"));
    }
}
