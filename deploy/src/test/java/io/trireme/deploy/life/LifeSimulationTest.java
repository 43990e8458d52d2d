package io.trireme.deploy.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.trireme.chaos.life.plan.Pair;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.PlanText;
import io.trireme.chaos.life.plan.Planner;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.deploy.life.runtime.Simulated;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Lives in memory with fixed seeds. {@link LifeSearchTest} has the long runs. */
@ExtendWith(Simulated.class)
final class LifeSimulationTest {
    /** The simulated machines have no agents. */
    @Test
    void onlyThePairsThatNeedAnAgentAreImpossible() {
        List<StepType> types = Life.stepTypes();
        long operations = types.stream().filter(StepType::isOperation).count();

        assertEquals(
                List.of(
                        StepTypes.REVERT_CHANGE,
                        StepTypes.REVOKE_USER,
                        StepTypes.VOLUME_BACKUP,
                        StepTypes.VOLUME_MOVE,
                        StepTypes.VOLUME_RESTORE,
                        StepTypes.VOLUME_LOST,
                        StepTypes.PAUSE_AGENT),
                StepTypes.ALL.stream().filter(type -> !types.contains(type)).toList());
        assertEquals(operations * (types.size() - operations), Pair.among(types).size());
    }

    /** On one server where possible, because that costs a fifth. */
    @Test
    void everyStepMeetsAnother() throws IOException {
        var left = new ArrayList<>(Life.stepTypes());
        for (long seed = 1; !left.isEmpty(); seed++) {
            assertTrue(seed < 100, () -> "these steps never met another: " + left);
            int servers =
                    left.stream()
                            .filter(StepType::isOperation)
                            .mapToInt(StepType::serversMin)
                            .min()
                            .orElse(3);
            var types =
                    new ArrayList<>(
                            left.stream().filter(type -> type.serversMin() <= servers).toList());
            for (StepType partner : List.of(StepTypes.RESTART, StepTypes.KILL)) {
                if (types.stream().noneMatch(type -> type.isOperation() == partner.isOperation())) {
                    types.add(partner);
                }
            }
            for (Pair pair :
                    passing(Life.of(Planner.plan(seed, servers, types, new PairMatrix(), 1)))
                            .pairs()
                            .met()) {
                left.removeIf(type ->
                        List.of(pair.operation(), pair.disturbance()).contains(type.name()));
            }
        }
    }

    @Test
    void sameSeedGivesTheSameTrace() throws IOException {
        Plan plan = Planner.plan(1, 3, Life.stepTypes(), new PairMatrix(), 2);
        Life first = passing(Life.of(plan));

        assertIterableEquals(first.trace(), Life.of(plan).trace());
        assertNotEquals(
                first.trace().subList(0, 20),
                Life.of(new Plan(2, 3, List.of())).trace().subList(0, 20));
    }

    @ParameterizedTest
    @CsvSource({"OLD_CA_KEPT, rotate-ca-finish", "RECOVERY_KEY_NOT_STORED, rotate-recovery-key"})
    void plantedDefectIsFound(String defect, String step) {
        Life life = Defect.valueOf(defect).during(() -> Life.of(alone(step)));

        assertTrue(life.failure().contains(step + " has finished, but"), life.failure());
    }

    @Test
    void crashesFindADefectThatNothingElseShows() throws IOException {
        Defect defect = Defect.NO_CERTIFICATE_RECOVERY;
        Life whole = passing(defect.during(() -> Life.of(alone("renew-certificates on=1"))));

        Life found =
                defect.during(() ->
                        Crash.allOf(whole.writes()).stream()
                                .map(crash -> Life.of(whole.plan(), crash))
                                .filter(Life::failed)
                                .findFirst()
                                .orElseThrow());

        assertTrue(found.failure().contains("is not the key of"), found.failure());
        passing(Life.of(found.plan(), found.crash()));
    }

    @Test
    void serverThatIsRevertedToBeforeACaRotationNeedsNoAdministrator() throws IOException {
        Life life =
                passing(
                        Life.of(
                                PlanText.parse(
                                        "servers 3\nround\nrotate-ca\nrevert on=2 at=60000ms for=3000ms variant=9")));

        assertTrue(
                life.trace().stream()
                        .anyMatch(line -> line.contains("received the keys of a CA rotation")));
    }

    @Test
    void serverWhoseCloneLedWhileItWasStoppedRepairsItself() throws IOException {
        Life life =
                passing(
                        Life.of(
                                PlanText.parse(
                                        """
                                        seed 3
                                        servers 3
                                        round
                                        clone on=3 at=200ms for=8638ms variant=268
                                        kill on=3 at=0ms for=4000ms variant=980
                                        """)));

        assertTrue(life.trace().stream().anyMatch(line -> line.contains("self-repair finished")));
    }

    @ParameterizedTest
    @ValueSource(ints = {911, 790})
    void formerServersContinueIfTheRecoveredOneIsDamaged(int damage) throws IOException {
        Life life =
                passing(
                        Life.of(
                                PlanText.parse(
                                        """
                                        seed 1
                                        servers 3
                                        round
                                        recover on=2 at=0ms variant=353
                                        disk-damaged on=2 at=1745ms for=4598ms variant=%d
                                        """
                                                .formatted(damage))));

        assertTrue(life.trace().stream().anyMatch(line -> line.contains("join server-2 ends")));
    }

    @Test
    void powerCutJustAfterARotationLeavesNoGapInTheArchive() throws IOException {
        List<String> trace =
                passing(
                                Life.of(
                                        alone(
                                                "rotate-secrets\npower-cut on=1 at=3500ms for=2000ms variant=10")))
                        .trace();

        assertEquals(
                List.of("a compaction", "power-cut runs"),
                events(trace, "a compaction|power-cut runs|missed changes"));
    }

    @Test
    void revertedServerDoesNotLetAnEmptyOneReplaceAVoter() throws IOException {
        Plan plan =
                PlanText.parse(
                        """
                        seed 2700401113
                        servers 3
                        round
                        join on=3 at=0ms variant=700
                        revert on=1,3 at=1450ms for=3054ms variant=329
                        """);

        assertEquals(
                List.of(
                        "waiting to join",
                        "revert runs",
                        "the cluster has a server",
                        "member remove",
                        "waiting to join"),
                events(
                        passing(Life.of(plan)).trace(),
                        "waiting to join|revert runs|the cluster has a server|member remove(?= server-3 ends)"));
    }

    /** The write must miss the third server and the bucket, and which seeds do that changes. */
    @Test
    void lossOfAWriteThatOnlyRevertedServersKnewNeedsNoReport() throws IOException {
        String plan =
                """
                servers 3
                round
                bucket-down at=0ms for=9000ms variant=472
                kill on=1 at=0ms for=8000ms variant=980
                revert on=2,3 at=5000ms for=3025ms variant=740
                """;
        for (int seed = 1; seed < 100; seed++) {
            Life life = passing(Life.of(PlanText.parse("seed " + seed + "\n" + plan)));
            if (!events(life.trace(), "only reverted servers knew").isEmpty()) {
                return;
            }
        }
        fail("every write had a witness");
    }

    @Test
    void serversThatAMajorityRevertLeavesOutAreReplacedTogether() throws IOException {
        assertTraced(
                "command join server-1 ends: done",
                Life.of(
                        PlanText.parse(
                                """
                                seed 2700401199
                                servers 5
                                round
                                replace on=2 at=0ms variant=495
                                revert on=3,4,5 at=733ms for=7108ms variant=973
                                """)));
    }

    @ParameterizedTest
    @CsvSource({"'', 2", "command-interrupted at=2514ms for=6415ms variant=807, 1"})
    void filesOfSettingsGetANewKeyOnlyIfAllServersHaveIt(String accident, int commits)
            throws IOException {
        Plan plan =
                PlanText.parse(
                        """
                        seed 2
                        servers 3
                        round
                        settings at=611ms variant=740
                        round
                        rotate-encryption-key at=0ms variant=976
                        """
                                + accident);

        assertEquals(
                commits,
                events(passing(Life.of(plan)).trace(), "commits /trireme/settings/current").size());
    }

    @Test
    void moveThatARevertUndidCanBeRepeated() throws IOException {
        assertTraced(
                "command set-address ends: done",
                Life.of(
                        PlanText.parse(
                                """
                                seed 2700500535
                                servers 3
                                round
                                restore at=0ms variant=616
                                round
                                new-address on=3 at=0ms variant=412
                                revert on=1,2 at=4365ms for=8501ms variant=576
                                """)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void formerServersNoticeARecoveryOnAServerThatItsSelfRepairRemoved(int seed)
            throws IOException {
        passing(
                Life.of(
                        PlanText.parse(
                                """
                                seed %d
                                servers 3
                                round
                                recover on=3 at=3688ms variant=307
                                disk-missing on=3 at=2089ms for=6730ms variant=165
                                """
                                        .formatted(seed))));
    }

    /** It is a race, and which seeds meet it changes with the code. */
    @Test
    void statusReportsAServerThatAnUpgradeMissedDuringItsSelfRepair() throws IOException {
        String plan =
                """
                servers 3
                round
                upgrade at=0ms variant=491
                disk-damaged on=1 at=4330ms for=9364ms variant=178
                partition on=2 at=4121ms for=6324ms variant=465
                """;
        for (int seed = 1; seed < 100; seed++) {
            Life life = passing(Life.of(PlanText.parse("seed " + seed + "\n" + plan)));
            if (!events(life.trace(), "command for ").isEmpty()) {
                return;
            }
        }
        fail("no upgrade missed the server");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                """
                seed 2700330148
                servers 3
                round
                join on=1 variant=65
                disk-slow on=1 at=150ms for=8844ms variant=329
                bucket-down at=150ms for=3488ms variant=472
                quota-full at=150ms for=6188ms variant=318
                """,
                "seed 2700330221\nservers 3\nround\nundelete variant=109"
            })
    void checksWaitForAnArchiveThatIsLate(String plan) throws IOException {
        passing(Life.of(PlanText.parse(plan)));
    }

    private static void assertTraced(String event, Life life) throws IOException {
        assertTrue(passing(life).trace().stream().anyMatch(line -> line.contains(event)), event);
    }

    private static List<String> events(List<String> trace, String pattern) {
        return Pattern.compile(pattern)
                .matcher(String.join("\n", trace))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static Plan alone(String step) {
        return PlanText.parse("servers 1\nround\n" + step);
    }

    private static Life passing(Life life) throws IOException {
        return life.failed() ? fail(life.save()) : life;
    }
}
