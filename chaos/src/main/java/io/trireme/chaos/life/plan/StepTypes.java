package io.trireme.chaos.life.plan;

import static io.trireme.chaos.life.plan.StepType.Reach.CLUSTER;
import static io.trireme.chaos.life.plan.StepType.Reach.MANY;
import static io.trireme.chaos.life.plan.StepType.Reach.ONE;

import io.trireme.chaos.life.plan.StepType.Claim;
import io.trireme.chaos.life.plan.StepType.Kind;
import io.trireme.chaos.life.plan.StepType.Reach;
import io.trireme.chaos.life.plan.StepType.Stage;

import java.util.List;

/** The catalogue of steps. A life runs those for which it has an implementation. */
public final class StepTypes {
    private static final Claim COORDINATOR =
            new Claim("an administrator changes the servers with one operation at a time");
    private static final Claim DISK = new Claim("both replace or control the servers' disks");
    private static final Claim BUCKET = new Claim("a bucket fails in one way at a time");
    private static final Claim TERMINAL = new Claim("both change how the command is typed");

    private static final Claim VOLUME = new Claim("a volume has one task at a time");
    private static final Claim AGENT = new Claim("both stop an agent");

    public static final StepType RESTART = operation("restart", CLUSTER, COORDINATOR);
    public static final StepType SETTINGS = operation("settings", CLUSTER, COORDINATOR);
    public static final StepType UPGRADE =
            operation("upgrade", CLUSTER, COORDINATOR).withStage(Stage.UPGRADE);
    public static final StepType UPGRADE_ABORT =
            operation("upgrade-abort", CLUSTER, COORDINATOR).withStage(Stage.BEFORE_UPGRADE);
    public static final StepType ROTATE_CA = operation("rotate-ca", CLUSTER, COORDINATOR);
    public static final StepType ROTATE_CA_FINISH =
            operation("rotate-ca-finish", CLUSTER, COORDINATOR);
    public static final StepType ROTATE_SECRETS = operation("rotate-secrets", CLUSTER, COORDINATOR);
    public static final StepType ROTATE_ENCRYPTION_KEY =
            operation("rotate-encryption-key", CLUSTER, COORDINATOR);
    public static final StepType ROTATE_RECOVERY_KEY =
            operation("rotate-recovery-key", CLUSTER, COORDINATOR);
    public static final StepType RENEW_CERTIFICATES = operation("renew-certificates", ONE);
    public static final StepType JOIN = operation("join", ONE, COORDINATOR).withServersMin(3);
    public static final StepType LEAVE = operation("leave", ONE, COORDINATOR).withServersMin(3);
    public static final StepType REPLACE = operation("replace", ONE, COORDINATOR).withServersMin(3);
    public static final StepType NEW_ADDRESS = operation("new-address", ONE, COORDINATOR);
    public static final StepType ADD_ON = operation("add-on", CLUSTER);
    public static final StepType UNDELETE = operation("undelete", CLUSTER);
    public static final StepType REVERT_CHANGE = operation("revert-change", CLUSTER);
    public static final StepType REVOKE_USER = operation("revoke-user", CLUSTER);
    public static final StepType RESTORE = operation("restore", CLUSTER, COORDINATOR);
    public static final StepType RECOVER = operation("recover", ONE, COORDINATOR).withServersMin(3);
    public static final StepType VOLUME_BACKUP = operation("volume-backup", CLUSTER, VOLUME);
    public static final StepType VOLUME_MOVE = operation("volume-move", CLUSTER, VOLUME);
    public static final StepType VOLUME_RESTORE = operation("volume-restore", CLUSTER, VOLUME);
    public static final StepType VOLUME_LOST = operation("volume-lost", CLUSTER, VOLUME, AGENT);

    public static final StepType KILL = fault("kill", MANY);
    public static final StepType PAUSE = fault("pause", ONE);
    public static final StepType PAUSE_AGENT = fault("pause-agent", CLUSTER, AGENT);
    public static final StepType PARTITION = fault("partition", ONE).withServersMin(3);
    public static final StepType DISK_SLOW = fault("disk-slow", ONE, DISK);
    public static final StepType DISK_FULL = fault("disk-full", ONE, DISK);
    public static final StepType DISK_DAMAGED = fault("disk-damaged", ONE, DISK).withServersMin(3);
    public static final StepType POWER_CUT = fault("power-cut", MANY, DISK);
    public static final StepType BUCKET_DOWN = fault("bucket-down", CLUSTER, BUCKET);
    public static final StepType BUCKET_FULL = fault("bucket-full", CLUSTER, BUCKET);
    public static final StepType QUOTA_FULL = fault("quota-full", CLUSTER);
    public static final StepType REVERT = accident("revert", MANY, DISK);
    public static final StepType CLONE = accident("clone", ONE, DISK);
    public static final StepType DISK_MISSING = accident("disk-missing", MANY, DISK);
    public static final StepType CLOCK_STEP = accident("clock-step", MANY);
    public static final StepType MACHINE_OFF = accident("machine-off", ONE).withServersMin(3);
    public static final StepType COMMAND_INTERRUPTED =
            accident("command-interrupted", CLUSTER, TERMINAL);
    public static final StepType COMMAND_TWICE = accident("command-twice", CLUSTER, TERMINAL);

    public static final List<StepType> ALL =
            List.of(
                    RESTART,
                    SETTINGS,
                    UPGRADE,
                    UPGRADE_ABORT,
                    ROTATE_CA,
                    ROTATE_CA_FINISH,
                    ROTATE_SECRETS,
                    ROTATE_ENCRYPTION_KEY,
                    ROTATE_RECOVERY_KEY,
                    RENEW_CERTIFICATES,
                    JOIN,
                    LEAVE,
                    REPLACE,
                    NEW_ADDRESS,
                    ADD_ON,
                    UNDELETE,
                    REVERT_CHANGE,
                    REVOKE_USER,
                    RESTORE,
                    RECOVER,
                    VOLUME_BACKUP,
                    VOLUME_MOVE,
                    VOLUME_RESTORE,
                    VOLUME_LOST,
                    KILL,
                    PAUSE,
                    PAUSE_AGENT,
                    PARTITION,
                    DISK_SLOW,
                    DISK_FULL,
                    DISK_DAMAGED,
                    POWER_CUT,
                    BUCKET_DOWN,
                    BUCKET_FULL,
                    QUOTA_FULL,
                    REVERT,
                    CLONE,
                    DISK_MISSING,
                    CLOCK_STEP,
                    MACHINE_OFF,
                    COMMAND_INTERRUPTED,
                    COMMAND_TWICE);

    public static final List<StepType> OF_VOLUMES =
            List.of(VOLUME_BACKUP, VOLUME_MOVE, VOLUME_RESTORE, VOLUME_LOST);

    private StepTypes() {}

    /**
     * @throws IllegalArgumentException if no step has that name
     */
    public static StepType require(String name) {
        return ALL.stream()
                .filter(type -> type.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "there is no step '" + name + "'; the steps are " + ALL));
    }

    private static StepType operation(String name, Reach reach, Claim... claims) {
        return StepType.of(name, Kind.OPERATION, reach, claims);
    }

    private static StepType fault(String name, Reach reach, Claim... claims) {
        return StepType.of(name, Kind.FAULT, reach, claims);
    }

    private static StepType accident(String name, Reach reach, Claim... claims) {
        return StepType.of(name, Kind.ACCIDENT, reach, claims);
    }
}
