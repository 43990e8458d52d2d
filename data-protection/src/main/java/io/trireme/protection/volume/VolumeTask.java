package io.trireme.protection.volume;

import io.trireme.node.kubelet.volumecopy.VolumeWork.Action;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A backup, restore or move, as the store holds it. It passes through the phases of its kind. A
 * failure leads to {@link Phase#UNDO}, and then to {@link Phase#FAILED}.
 *
 * @param clusterId a task that a restore has brought back is undone, never continued
 * @param changed when the phase began
 * @param node the one that had the volumes at the start
 * @param target the one that gets the data; empty while the scheduler has to choose it
 * @param nodesAwaited how many nodes should have joined before the scheduler chooses
 * @param pods the uids of the pods that may have the volume mounted
 * @param outcome the reason of a failure, or what is special about a success
 */
public record VolumeTask(
        String id,
        String clusterId,
        Kind kind,
        Phase phase,
        Instant changed,
        String node,
        String target,
        int nodesAwaited,
        List<Part> parts,
        List<String> pods,
        String outcome) {

    /** The kinds, with their phases. */
    public enum Kind {
        BACKUP(Phase.PREPARE, Phase.BACK_UP, Phase.RECORD),
        /** Returns a volume to a copy. Its pods run until the copy is on the node. */
        RESTORE(Phase.DOWNLOAD, Phase.BLOCK, Phase.STOP, Phase.SWAP, Phase.START, Phase.SET_ASIDE),
        /** Fills a new claim from another one's copy. */
        CLONE(Phase.CREATE, Phase.DOWNLOAD, Phase.SWAP, Phase.START),
        /** Fills a volume whose data the operator has declared lost. */
        REPLACE(
                Phase.AWAIT_NODES,
                Phase.BLOCK,
                Phase.STOP,
                Phase.PLACE,
                Phase.DOWNLOAD,
                Phase.SWAP,
                Phase.START),
        /** Uses the data that another node has, as after a restore to before a move. */
        ADOPT(Phase.BLOCK, Phase.STOP, Phase.START),
        MOVE(Phase.BLOCK, Phase.STOP, Phase.RECEIVE, Phase.SWAP, Phase.START, Phase.SET_ASIDE);

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
        private final List<Phase> phases;

        Kind(Phase... phases) {
            this.phases = List.of(phases);
        }
    }

    /** The phases, each with its description for users. */
    public enum Phase {
        PREPARE("waiting for its turn"),
        BACK_UP("copying and uploading"),
        RECORD("recording the copy"),
        CREATE("creating the claim"),
        AWAIT_NODES("waiting for nodes to join"),
        BLOCK("keeping new pods from the volume"),
        STOP("stopping its pods"),
        PLACE("waiting until a pod that uses it is scheduled"),
        DOWNLOAD("downloading the copy"),
        RECEIVE("sending the data"),
        SWAP("putting the data in place"),
        START("letting its pods start"),
        SET_ASIDE("setting the old data aside"),
        UNDO("undoing its changes"),
        DONE("done"),
        FAILED("failed");

        private final String text;

        Phase(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /**
     * One volume of a task. Only a backup has several: those that pods use together.
     *
     * @param repository the one that a backup writes to
     * @param copy the one to restore, or the one that a backup has made
     */
    public record Part(
            String volume,
            String namespace,
            String claim,
            Optional<Repository> repository,
            Optional<Copy> copy) {
        public String claimKey() {
            return namespace + "/" + claim;
        }

        Part with(Repository other) {
            return new Part(volume, namespace, claim, Optional.of(other), copy);
        }

        Part with(Copy other) {
            return new Part(volume, namespace, claim, repository, Optional.of(other));
        }
    }

    static VolumeTask begin(
            String clusterId,
            Kind kind,
            Instant now,
            String node,
            String target,
            int nodesAwaited,
            List<Part> parts) {
        String id = UUID.randomUUID().toString();
        Phase first = kind.phases.getFirst();
        return new VolumeTask(
                id, clusterId, kind, first, now, node, target, nodesAwaited, parts, List.of(), "");
    }

    public boolean active() {
        return phase != Phase.DONE && phase != Phase.FAILED;
    }

    Part part() {
        return parts.getFirst();
    }

    boolean has(String volume) {
        return parts.stream().anyMatch(part -> part.volume().equals(volume));
    }

    boolean overlaps(VolumeTask other) {
        return parts.stream().anyMatch(part -> other.has(part.volume()));
    }

    /** Whether pods may already write to the new data. */
    boolean committed() {
        return phase == Phase.START || phase == Phase.SET_ASIDE;
    }

    /** What a node does in the present phase; empty if the task does not concern it. */
    Optional<Action> findAction(String name) {
        if (!active() || !(name.equals(node) || name.equals(target))) {
            return Optional.empty();
        } else if (!findActor().equals(Optional.of(name))) {
            return Optional.of(phase == Phase.RECEIVE ? Action.SEND : Action.WAIT)
                    .filter(_ -> kind != Kind.BACKUP);
        }
        return Optional.of(
                switch (phase) {
                    case DOWNLOAD ->
                            kind == Kind.REPLACE && target.equals(node)
                                    ? Action.DOWNLOAD_IF_MISSING
                                    : Action.DOWNLOAD;
                    default -> Action.valueOf(phase.name());
                });
    }

    /** The node whose result ends the present phase; empty if a server has to act. */
    Optional<String> findActor() {
        return switch (phase) {
            case BACK_UP, SET_ASIDE -> Optional.of(node);
            case DOWNLOAD, RECEIVE, SWAP -> Optional.of(target);
            default -> Optional.empty();
        };
    }

    VolumeTask next(Instant now) {
        int index = kind.phases.indexOf(phase) + 1;
        Phase next = index < kind.phases.size() ? kind.phases.get(index) : Phase.DONE;
        return in(next == Phase.SET_ASIDE && target.equals(node) ? Phase.DONE : next, now, outcome);
    }

    /** Gives up, unless the new data is in use. */
    VolumeTask failed(String reason, Instant now) {
        if (phase == Phase.SET_ASIDE) {
            return in(Phase.DONE, now, "the old data stays on " + node + ": " + reason);
        }
        return committed() || phase == Phase.UNDO
                ? this
                : in(kind == Kind.BACKUP ? Phase.FAILED : Phase.UNDO, now, reason);
    }

    VolumeTask in(Phase other, Instant now, String text) {
        return new VolumeTask(
                id, clusterId, kind, other, now, node, target, nodesAwaited, parts, pods, text);
    }

    VolumeTask withTarget(String other) {
        return new VolumeTask(
                id,
                clusterId,
                kind,
                phase,
                changed,
                node,
                other,
                nodesAwaited,
                parts,
                pods,
                outcome);
    }

    VolumeTask withParts(List<Part> others) {
        return new VolumeTask(
                id,
                clusterId,
                kind,
                phase,
                changed,
                node,
                target,
                nodesAwaited,
                others,
                pods,
                outcome);
    }

    VolumeTask withPods(List<String> uids) {
        return new VolumeTask(
                id,
                clusterId,
                kind,
                phase,
                changed,
                node,
                target,
                nodesAwaited,
                parts,
                uids,
                outcome);
    }
}
