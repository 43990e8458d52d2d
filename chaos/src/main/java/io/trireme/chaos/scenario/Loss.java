package io.trireme.chaos.scenario;

import io.trireme.chaos.report.FaultResult.Kind;
import io.trireme.chaos.targets.Action;

import java.util.List;

/** A way to lose a server, with the action that brings it back. */
public enum Loss {
    PROCESS(Kind.KILL, "kill", Action.KILL, Action.START),
    SILENCE(Kind.SILENCE, "silence", Action.PARTITION, Action.HEAL),
    /** The server and the node on its machine, which go silent as in a power cut. */
    MACHINE(Kind.SILENCE, "kill", Action.KILL_MACHINE, Action.START_MACHINE),
    POWER(Kind.KILL, "cut the power of", Action.CUT_POWER, Action.RESTORE_POWER),
    STALLED_DISK(Kind.DEGRADATION, "stall the disk of", Action.STALL_DISK, Action.REPAIR_DISK),
    SLOW_DISK(Kind.DEGRADATION, "slow the disk of", Action.SLOW_DISK, Action.REPAIR_DISK),
    HALF_OPEN_LINK(
            Kind.DEGRADATION,
            "block the peer port of",
            Action.BLOCK_PEER_PORT,
            Action.UNBLOCK_PEER_PORT);

    final Kind kind;
    final Action cause;
    final Action repair;
    private final String verb;

    Loss(Kind kind, String verb, Action cause, Action repair) {
        this.kind = kind;
        this.verb = verb;
        this.cause = cause;
        this.repair = repair;
    }

    /** A word that the status must use for the cause; empty if any cause will do. */
    String keyword() {
        return switch (this) {
            case STALLED_DISK, SLOW_DISK -> "disk";
            case HALF_OPEN_LINK -> "peer";
            case PROCESS, SILENCE, MACHINE, POWER -> "";
        };
    }

    public String verb() {
        return verb;
    }

    public List<Action> actions() {
        return List.of(cause, repair);
    }
}
