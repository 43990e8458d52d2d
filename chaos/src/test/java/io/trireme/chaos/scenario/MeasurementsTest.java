package io.trireme.chaos.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Outage;
import io.trireme.chaos.report.Sample.Status;
import io.trireme.chaos.scenario.Measurements.Request;
import io.trireme.chaos.scenario.Measurements.Window;

import org.junit.jupiter.api.Test;

import java.time.Duration;

final class MeasurementsTest {
    private static final Window FAULT = new Window(100, 110, 200);

    private final Measurements measurements = new Measurements();

    private void write(String client, long start, long end, Status status) {
        measurements.add(new Request(Measured.WRITES, client, true, start, end, status));
    }

    @Test
    void outageIsTheLongestGapEvenIfACommandTookEffectLate() {
        write("a", 10, 20, Status.OK);
        write("a", 101, 105, Status.OK);
        write("a", 106, 150, Status.UNKNOWN);
        write("a", 170, 175, Status.OK);
        write("a", 190, 195, Status.OK);

        assertEquals(Outage.of(Duration.ofNanos(70)), measurements.outage(Measured.WRITES, FAULT));
    }

    @Test
    void requestFromBeforeTheEffectProvesNoRecovery() {
        write("a", 105, 120, Status.OK);
        write("a", 130, 140, Status.FAILED);

        assertEquals(
                new Outage(Duration.ofNanos(80), false),
                measurements.outage(Measured.WRITES, FAULT));
    }

    @Test
    void slowestClientCountsOnlyWhenAskedFor() {
        for (long time = 110; time <= 200; time += 10) {
            write("lucky", time - 1, time, Status.OK);
        }
        write("stuck", 185, 190, Status.OK);

        assertEquals(Outage.of(Duration.ofNanos(10)), measurements.outage(Measured.WRITES, FAULT));
        assertEquals(
                Outage.of(Duration.ofNanos(90)),
                measurements.slowestBalancedClient(Measured.WRITES, FAULT));
    }
}
