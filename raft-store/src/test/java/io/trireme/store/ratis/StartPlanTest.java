package io.trireme.store.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.StartPlan.Cluster;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreRepair;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.config.StoreUpkeep;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.MemberRecord;
import io.trireme.store.ratis.files.MemberRecord.Mark;
import io.trireme.store.ratis.membership.Admission;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

final class StartPlanTest {
    private static final Path DIRECTORY = Path.of("data");

    /** Each row: the record's marks or its repair's stage, the settings, a finding, the plan. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                    | ''             | nothing     | CheckFiles     |
                    RETIRED               | repairs        | nothing     | Refuse         | is RETIRED
                    RETIRED DIFFERS       | repairs        | nothing     | Refuse         | is RETIRED
                    REMOVED               | repairs        | nothing     | Refuse         | is REMOVED
                    REMOVED DIFFERS       | repairs        | nothing     | Refuse         | cannot be used
                    REMOVED JOINING       | repairs        | nothing     | Refuse         | is REMOVED
                    DIFFERS               | ''             | nothing     | Refuse         | is DIFFERS
                    DIFFERS               | repairs        | nothing     | Repair         | is DIFFERS
                    DIFFERS REMOVING      | ''             | nothing     | Refuse         | is DIFFERS
                    REMOVING              | ''             | nothing     | CheckFiles     |
                    REMOVING              | repairs        | nothing     | Repair         | was interrupted
                    SETTING_ASIDE         | ''             | nothing     | Refuse         | self-repair: true
                    SETTING_ASIDE DIFFERS | repairs        | nothing     | Repair         | was interrupted
                    JOINING               | repairs joins  | nothing     | Refuse         | without join
                    PROMOTING             | ''             | nothing     | CheckFiles     |
                    DONE                  | repairs        | nothing     | CheckFiles     |
                    ENROLLED              | ''             | fault       | Refuse         | a fault
                    ENROLLED              | repairs        | fault       | Repair         | a fault
                    ENROLLED              | ''             | log         | Run            |
                    ENROLLED              | repairs        | log         | CompareWithPeers |
                    ENROLLED              | repairs        | log compared | Run           |
                    ''                    | repairs        | log         | Run            |
                    ''                    | repairs        | empty       | CompareWithPeers |
                    ''                    | repairs        | empty compared | AwaitAdmission |
                    ''                    | joins          | empty       | Join           |
                    ''                    | alone          | empty       | Found          |
                    ''                    | alone exists   | empty       | Refuse         |
                    ''                    | ''             | UNKNOWN     | AwaitAdmission |
                    ''                    | ''             | FOUNDS      | Found          |
                    ''                    | exists         | FOUNDS      | AwaitAdmission |
                    ''                    | exists         | STAYS_EMPTY | Refuse         |
                    ''                    | exists         | ADMITTED    | Join           |
                    ''                    | ''             | LOST        | Refuse         | its data is lost
                    ''                    | ''             | REMOVED     | Refuse         | running without it
                    """)
    void plan(String marks, String settings, String finding, String expected, String reason) {
        var cluster = settings.contains("exists") ? Cluster.EXISTS : Cluster.MAY_BE_NEW;

        StartPlan plan = StartPlan.of(record(marks), config(settings), cluster, finding(finding));

        assertEquals(expected, plan.getClass().getSimpleName());
        if (reason != null) {
            Exception cause =
                    plan instanceof StartPlan.Repair repair
                            ? repair.fault()
                            : assertInstanceOf(StartPlan.Refuse.class, plan).reason();
            assertTrue(cause.getMessage().contains(reason), cause::getMessage);
        }
        if (plan instanceof StartPlan.Repair repair) {
            assertEquals(finding.equals("fault"), repair.comparesHistory());
        }
    }

    private static MemberRecord record(String marks) {
        var record = new MemberRecord(DIRECTORY, ClusterVersion.CURRENT, "c", "a", new TreeMap<>());
        for (String word : marks.isEmpty() ? List.<String>of() : List.of(marks.split(" "))) {
            record =
                    List.of("RETIRED", "REMOVED", "DIFFERS", "ENROLLED").contains(word)
                            ? record.with(Mark.valueOf(word), "it is " + word)
                            : record.with(Mark.REPAIR, repairAt(word));
        }
        return record;
    }

    private static String repairAt(String stage) {
        return """
        stage=%s
        started=2026-01-02T03:04:05Z
        member=a
        address=a.test:1
        client-url=
        learner=false
        operator-changes=0
        peers=b.test:1
        """
                .formatted(stage);
    }

    private static StoreConfig config(String settings) {
        var peers = new TreeMap<String, InetSocketAddress>();
        for (String id : settings.contains("alone") ? List.of("a") : List.of("a", "b", "c")) {
            peers.put(id, InetSocketAddress.createUnresolved(id + ".test", 1));
        }
        var config =
                new StoreConfig(
                        "c", "a", peers, DIRECTORY, new StoreTls(DIRECTORY, DIRECTORY, DIRECTORY));
        if (settings.contains("repairs")) {
            StoreUpkeep defaults = config.upkeep();
            var repair = Optional.of(new StoreRepair(Duration.ofHours(1), Duration.ofMinutes(1)));
            config =
                    config.with(
                            new StoreUpkeep(
                                    defaults.quota(),
                                    defaults.retention(),
                                    defaults.versionDelay(),
                                    repair));
        }
        return settings.contains("joins") ? config.joining(Optional.empty()) : config;
    }

    private static StartPlan.Finding finding(String words) {
        return switch (words) {
            case "nothing" -> new StartPlan.Nothing();
            case "fault" -> new StartPlan.Fault(new DataFolderException("a fault"));
            case "log", "log compared", "empty", "empty compared" ->
                    new StartPlan.Whole(words.startsWith("log"), words.endsWith("compared"));
            default -> new StartPlan.Asked(Admission.Answer.valueOf(words));
        };
    }
}
