package io.trireme.deploy.power;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * {@code -Dpower.cuts=N} power cuts, from the seed {@code -Dpower.seed}. Each seed takes a new
 * cluster through one cut per {@link Moment}. Every third cluster has a single member.
 */
@Tag("on-request")
@EnabledIfSystemProperty(named = "power.cuts", matches = "\\d+", disabledReason = "nightly")
@Tag("root")
@Isolated("a power cut ends Ratis' threads with exceptions, which Awaitility reports in any test")
final class SeededPowerCutsIT {
    private static final List<Moment> MOMENTS = List.of(Moment.values());
    private static final Set<Moment> NEED_PEERS =
            Set.of(Moment.SNAPSHOT_INSTALL, Moment.TRUNCATION, Moment.MEMBER_CHANGE);

    @TempDir Path root;

    static LongStream seeds() {
        long first = Long.getLong("power.seed", 1);
        return LongStream.range(
                first, first + Math.ceilDiv(Integer.getInteger("power.cuts"), MOMENTS.size()));
    }

    @ParameterizedTest(name = "-Dpower.seed={0}")
    @MethodSource("seeds")
    void noAcknowledgedWriteIsLostAndEveryMemberStarts(long seed) throws IOException {
        boolean single = seed % 3 == 0;
        try (var rack = Rack.mount(root, single ? 1 : 3)) {
            var ledger = new Ledger();
            long cutSeed = seed * MOMENTS.size();
            for (Moment planned : MOMENTS) {
                Moment moment = single && NEED_PEERS.contains(planned) ? Moment.WRITE : planned;
                String cut = new PowerCut(rack, ledger, moment, cutSeed++).run();
                System.out.printf("seed %d, %d writes: cut during %s%n", seed, ledger.size(), cut);
                rack.start(rack.ids());
                ledger.verify(rack);
            }
        }
    }
}
