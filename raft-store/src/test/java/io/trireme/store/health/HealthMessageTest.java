package io.trireme.store.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class HealthMessageTest {
    private static final HealthMessage MESSAGE =
            new HealthMessage(
                    "c",
                    "a",
                    List.of(
                            new HealthReport(
                                    "b",
                                    250,
                                    7,
                                    Map.of(Signal.DISK_STALL, 4_000L),
                                    Map.of("a", new HealthReport.Link(1, 2)),
                                    Optional.of(new Symptom(Symptom.Kind.DISK, "x")),
                                    true)));

    /** Without the padding. Members of different builds exchange it, so it must not change. */
    private static final String WIRE =
            "0163016101016200000000000000fa0000000000000007010a4449534b5f5354414c4c"
                    + "0000000000000fa001016100000000000000010000000000000002044449534b017801";

    @Test
    void wireFormatIsFixedAndPadded() {
        assertEquals(WIRE, HexFormat.of().formatHex(MESSAGE.encode()).replaceAll("0+$", ""));
        assertEquals(HealthMessage.BYTES_MIN, MESSAGE.encode().length);
        assertEquals(MESSAGE, HealthMessage.decode(MESSAGE.encode()));
    }

    @Test
    void absentSymptomIsTwoEmptyStrings() {
        var report = new HealthReport("b", 250, 7, Map.of(), Map.of(), Optional.empty(), true);
        var healthy = new HealthMessage("c", "a", List.of(report));

        assertEquals(
                "0163016101016200000000000000fa00000000000000070000000001",
                HexFormat.of().formatHex(healthy.encode()).replaceAll("0+$", ""));
        assertEquals(healthy, HealthMessage.decode(healthy.encode()));
    }

    @Test
    void messageBeyondThePaddingStaysWhole() {
        var large = new HealthMessage("c".repeat(HealthMessage.BYTES_MIN), "a", MESSAGE.reports());

        assertEquals(large, HealthMessage.decode(large.encode()));
    }

    @Test
    void signalOfALaterBuildIsIgnored() {
        String later = new String(MESSAGE.encode(), ISO_8859_1).replace("DISK_STALL", "NEW_SIGNAL");

        HealthReport report = HealthMessage.decode(later.getBytes(ISO_8859_1)).reports().getFirst();

        assertEquals(Map.of(), report.delays());
        assertEquals(MESSAGE.reports().getFirst().symptom(), report.symptom());
    }
}
