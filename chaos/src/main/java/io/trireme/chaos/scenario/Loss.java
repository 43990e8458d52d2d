package io.trireme.chaos.scenario;

import io.trireme.chaos.report.FaultResult.Kind;
import io.trireme.chaos.targets.Action;

import java.util.List;

/** A way to lose a server, with the action that brings it back. */
public enum Loss {
    PROCESS(Kind.KILL, "kill", Action.KILL, Action.START),
    SILENCE(Kind.SILENCE, "silence", Action.PARTITION, Action.HEAL),
    /** The server and the node on its machine, which go silent as in a power cut. */
    MACHINE(Kind.SILENCE, "kill", Action.KILL_MACHINE, Action.START_MACHINE);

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

    public String verb() {
        return verb;
    }

    public List<Action> actions() {
        return List.of(cause, repair);
    }
}
