package io.trireme.node.kubelet.volumecopy;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The messages between a node and the servers about its local volumes. */
public final class VolumeWork {
    /** The prefix of the routes. Each confines a node to its own tasks. */
    public static final String PREFIX = "/trireme/v1/node-volumes/";

    /** GET returns the node's {@link Assignments}. */
    public static final String ASSIGNMENTS = PREFIX + "assignments";

    /** POST takes a {@link Result}. */
    public static final String RESULTS = PREFIX + "results";

    /** POST takes a {@link Usage}. */
    public static final String USAGE = PREFIX + "usage";

    /** Followed by a repository's path, this is a URL of restic's REST protocol. */
    public static final String REPOSITORIES = PREFIX + "repositories/";

    /** On a Node: a text that changes with its assignments, and is absent if it has none. */
    public static final String CHANGED = "storage.trireme.io/assignments";

    /** The directory of a snapshot that holds the volume's files. */
    public static final String DATA = "data";

    private VolumeWork() {}

    /** What a node does for a task. */
    public enum Action {
        /** Keep the task's work directory. */
        WAIT,
        /** Copy the volumes at one instant, and upload them. */
        BACK_UP,
        /** Restore a snapshot into the work directory. */
        DOWNLOAD,
        /** As {@link #DOWNLOAD}, unless the node has the volume. */
        DOWNLOAD_IF_MISSING,
        /** Let the peer read the volume. */
        SEND,
        /** Read the peer's volume into the work directory. */
        RECEIVE,
        /** Put the work directory's data in the volume's place, and set aside what is there. */
        SWAP,
        /** Take the volume out of use, because it has moved. */
        SET_ASIDE
    }

    /** A volume, and if the action needs them, where its copies are. Other texts are empty. */
    public record Volume(String name, String repository, String password, String snapshot) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** The other node of a move, and the address of its kubelet. */
    public record Peer(String name, String address, int port) {}

    /** A node's present part in a task. Only a backup has several volumes. */
    public record Assignment(
            String task, Action action, List<Volume> volumes, Optional<Peer> peer) {
        Volume volume() {
            return volumes.getFirst();
        }
    }

    /** All assignments of a node. */
    public record Assignments(List<Assignment> items) {}

    /** An uploaded copy, and the size of its files. */
    public record Snapshot(String id, long sizeBytes) {}

    /**
     * The end of an action.
     *
     * @param failure empty after a success
     * @param survived whether nothing was downloaded, because the node has the volume
     * @param snapshots by volume
     * @param ageMillis how long ago the instant of the snapshots was, so that clocks need not agree
     */
    public record Result(
            String task,
            Action action,
            String failure,
            boolean survived,
            Map<String, Snapshot> snapshots,
            long ageMillis) {
        static Result of(Assignment done, String failure, boolean survived) {
            return new Result(done.task(), done.action(), failure, survived, Map.of(), 0);
        }
    }

    /** The used bytes of each volume that a node has. */
    public record Usage(Map<String, Long> usedBytes) {}
}
