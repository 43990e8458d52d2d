package io.trireme.chaostests.nodes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The blocks of commands in the tutorial, and the output that it promises for them. */
final class Tutorial {
    static final Path PAGE = Path.of("../docs/getting-started/tutorial.md");
    static final String NEW_PACKAGE = "/root/next.deb";
    static final String HEALTHY =
            "Healthy: the cluster survives 1 server failure. HA level 6 of 6.";
    static final String DEGRADED =
            "Degraded: the cluster survives no further server failure. HA level 1 of 6.";
    static final String RESPONSE = "hello from web-";

    private static final String HEALTHY_AGAIN = "^Healthy.* HA level 6 of 6";
    private static final String EACH = "each machine";
    private static final String FIRST = "machine-1";
    private static final String OTHERS = "machine-2 and machine-3";

    /** The commands below one comment {@code # On PLACE:}. The constants have the page's order. */
    enum Step {
        INSTALL("Create the cluster", EACH),
        INIT("Create the cluster", FIRST),
        JOIN("Create the cluster", OTHERS),
        CHECK("Create the cluster", FIRST),
        DEPLOY("Run an application", FIRST),
        EXPLAIN("Lose a machine", FIRST),
        LOSS("Lose a machine", FIRST),
        RETURN("Lose a machine", FIRST),
        UPGRADE("Upgrade", FIRST),
        UNDELETE("Undo a deletion", FIRST),
        DATABASE("Back up a database", FIRST),
        BACKUP("Back up a database", FIRST),
        LEAVE("Lose everything, and restore it", EACH),
        RESTORE("Lose everything, and restore it", FIRST),
        REJOIN("Lose everything, and restore it", OTHERS),
        ROWS("Lose everything, and restore it", FIRST),
        SPREAD("Lose everything, and restore it", FIRST);

        private final String heading;
        private final String place;

        Step(String heading, String place) {
            this.heading = heading;
            this.place = place;
        }

        List<String> machines() {
            return place.equals(EACH) ? SystemdMachines.NAMES : List.of(place.split(" and ", -1));
        }

        /** The regular expressions to find in the output, by a part of the command line. */
        Map<String, String> outputs() {
            return switch (this) {
                case INSTALL, LEAVE -> Map.of();
                case INIT, RESTORE ->
                        Map.of(
                                "trireme init",
                                "(?s)To add a server.*trireme join .*To add a worker.*trireme join ");
                case JOIN, REJOIN -> Map.of("trireme join", "Node machine-. is Ready");
                case CHECK ->
                        Map.of(
                                "get nodes",
                                "(machine-. +Ready .*\n){3}",
                                "trireme status",
                                "^" + HEALTHY);
                case DEPLOY -> Map.of("curl", RESPONSE);
                case EXPLAIN ->
                        Map.of("trireme explain", "workloads survive the loss of machine-3");
                case LOSS ->
                        Map.of(
                                "curl",
                                RESPONSE,
                                "get pods",
                                "\\A(?=(?s:.*)Terminating .* machine-3 )((?s:.*?)1/1 +Running .* machine-[12] ){3}",
                                "trireme status",
                                "(?s)^" + DEGRADED + ".*\nexit code 1\n");
                case RETURN -> Map.of("trireme status", HEALTHY_AGAIN);
                case UPGRADE ->
                        Map.of(
                                "--dry-run",
                                "install the package on machine-3",
                                "trireme status",
                                HEALTHY_AGAIN);
                case UNDELETE ->
                        Map.of("trireme history", "namespaces +- +shop\n", "curl", RESPONSE);
                case DATABASE -> Map.of("create table", "SELECT 1000");
                case BACKUP ->
                        Map.of(
                                "volume backup",
                                "data-postgresql-0: done",
                                "backup verify",
                                "(?s) restores.*has a complete copy");
                case ROWS -> Map.of("select count", " 1000\n", "insert into", "INSERT 0 1");
                case SPREAD ->
                        Map.of("curl", RESPONSE, "trireme status", "^Healthy.* HA level 4 of 6");
            };
        }
    }

    private final Procedure.Shell shell;
    private final Map<String, String> values;
    private final Map<String, Procedure> sections = new HashMap<>();

    Tutorial(Procedure.Shell shell, String bucketUrl) {
        this.shell = shell;
        this.values =
                Map.of(
                        "192.0.2.",
                        SystemdMachines.SUBNET,
                        "NEW_PACKAGE",
                        NEW_PACKAGE,
                        "BUCKET_URL",
                        bucketUrl);
    }

    /** Types the page's next block, with addresses of the machines' subnet. */
    void type(Step step) throws IOException, InterruptedException {
        if (!sections.containsKey(step.heading)) {
            sections.put(step.heading, new Procedure(shell, PAGE, step.heading, values));
        }
        sections.get(step.heading).on(step.place, step.machines().toArray(String[]::new));
    }

    void requireFinished() {
        sections.values().forEach(Procedure::requireFinished);
    }
}
