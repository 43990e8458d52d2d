package io.trireme.protection.volume;

import io.trireme.protection.volume.VolumeState.Stored;
import io.trireme.protection.volume.VolumeTask.Kind;
import io.trireme.protection.volume.VolumeTask.Part;
import io.trireme.protection.volume.VolumeTask.Phase;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The phases of tasks that a server carries out. Any thread may call it. */
record TaskSteps(Inventory inventory, VolumeObjects objects, Bucket bucket, InstantSource clock) {
    /** After a total restore, volumes wait this long for the nodes, so that they spread. */
    static final Duration JOIN_WAIT = Duration.ofMinutes(10);

    /** Returns the task after its present phase, or unchanged while that has to wait. */
    VolumeTask perform(Stored<VolumeTask> read) throws IOException, InterruptedException {
        VolumeTask task = read.value();
        return switch (task.phase()) {
            case PREPARE -> prepare(task);
            case RECORD -> record(task);
            case CREATE -> {
                objects.createClone(task, false);
                yield next(task);
            }
            case AWAIT_NODES -> awaitNodes(task);
            case BLOCK -> block(read);
            case STOP ->
                    objects.deletePods(read, pod -> task.pods().contains(pod.uid())).isEmpty()
                            ? next(task)
                            : task;
            case PLACE -> task.target().isEmpty() ? followScheduler(read) : next(task);
            case START -> {
                release(read, task.target());
                yield next(task);
            }
            case UNDO -> {
                if (task.kind() == Kind.CLONE) {
                    objects.deleteClone(task.part());
                } else {
                    release(read, task.node());
                }
                yield task.in(Phase.FAILED, clock.instant(), task.outcome());
            }
            case BACK_UP, DOWNLOAD, RECEIVE, SWAP, SET_ASIDE, DONE, FAILED -> task;
        };
    }

    private VolumeTask next(VolumeTask task) {
        return task.next(clock.instant());
    }

    private VolumeTask prepare(VolumeTask task) throws IOException, InterruptedException {
        String archive =
                bucket.findOwnArchive()
                        .orElseThrow(
                                () -> new IOException("the off-site archive has not begun yet"));
        var parts = new ArrayList<Part>();
        for (Part part : task.parts()) {
            var repository =
                    new Repository(
                            archive,
                            part.volume(),
                            bucket.presentKey().id(),
                            inventory.holderOf(task.node()));
            bucket.restic().create(repository);
            bucket.restic().unlock(repository);
            bucket.admit(repository, task.id());
            bucket.records().addRepository(repository, part.claimKey());
            parts.add(part.with(repository));
        }
        return next(task.withParts(parts));
    }

    private VolumeTask record(VolumeTask task) throws IOException {
        var parts = new ArrayList<Part>();
        for (Part part : task.parts()) {
            Copy copy = part.copy().orElseThrow();
            String snapshot = copy.repository().path() + "/snapshots/" + copy.snapshot();
            bucket.files().read(snapshot, 0, OptionalLong.empty()).content().close();
            parts.add(part.with(bucket.addNewest(copy, part.claimKey())));
        }
        return next(task.withParts(parts));
    }

    /** A node that returns under its name keeps its volumes, and whatever data it still has. */
    private VolumeTask awaitNodes(VolumeTask task) {
        if (!task.target().isEmpty()) {
            return next(task);
        }
        List<String> nodes = candidates(task);
        if (nodes.contains(task.node())) {
            return next(task.withTarget(task.node()));
        }
        boolean late = task.changed().plus(JOIN_WAIT).isBefore(clock.instant());
        return !nodes.isEmpty() && (late || nodes.size() >= task.nodesAwaited())
                ? next(task)
                : task;
    }

    private List<String> candidates(VolumeTask task) {
        return inventory.workingNodes().stream()
                .filter(node -> inventory.fits(task.part().volume(), node))
                .toList();
    }

    /** A pod that is scheduled from now on finds the volume blocked, so only the others stop. */
    private VolumeTask block(Stored<VolumeTask> read) throws InterruptedException {
        VolumeTask task = read.value();
        List<String> nodes = task.target().isEmpty() ? candidates(task) : List.of(task.target());
        if (nodes.isEmpty()) {
            return task;
        } else if (!objects.place(read, nodes, true)) {
            return task.failed("the volume was deleted", clock.instant());
        }
        boolean inPlace = task.kind() == Kind.REPLACE && task.target().equals(task.node());
        if (inPlace && inventory.has(task.node(), task.part().volume())) {
            // The data has survived, and its pods keep running.
            return next(task);
        }
        List<ClaimUser> pods =
                objects.users(task.part()).stream()
                        .filter(pod ->
                                pod.node().equals(task.node()) && (pod.controlled() || !inPlace))
                        .toList();
        if (task.kind() != Kind.REPLACE && !pods.stream().allMatch(ClaimUser::controlled)) {
            return task.failed("a pod without a controller uses the volume", clock.instant());
        }
        return next(task.withPods(pods.stream().map(ClaimUser::uid).toList()));
    }

    /** The pod's own rules choose the node, as they did for the new volume. */
    private VolumeTask followScheduler(Stored<VolumeTask> read) throws InterruptedException {
        VolumeTask task = read.value();
        List<String> nodes = candidates(task);
        if (nodes.isEmpty()) {
            return task;
        }
        if (nodes.contains(task.node()) && inventory.has(task.node(), task.part().volume())) {
            return next(task.withTarget(task.node()));
        }
        var _ = objects.deletePods(read, pod -> pod.controlled() && !nodes.contains(pod.node()));
        Optional<String> chosen =
                objects.users(task.part()).stream()
                        .map(ClaimUser::node)
                        .filter(nodes::contains)
                        .findFirst();
        if (!objects.place(read, chosen.map(List::of).orElse(nodes), true)) {
            return task.failed("the volume was deleted", clock.instant());
        }
        return chosen.map(node -> next(task.withTarget(node))).orElse(task);
    }

    /** A pod that was scheduled by the former node affinity would never start. */
    private void release(Stored<VolumeTask> read, String node) throws InterruptedException {
        var _ = objects.place(read, List.of(node), false);
        var _ = objects.deletePods(read, pod -> pod.controlled() && !pod.node().equals(node));
    }

    /** Why a task cannot go on with the nodes that it has. */
    Optional<String> findLostNode(VolumeTask task) {
        Stream<String> needed =
                switch (task.phase()) {
                    case PREPARE, BACK_UP, SET_ASIDE -> Stream.of(task.node());
                    case STOP ->
                            Stream.of(task.node())
                                    .filter(_ ->
                                            task.kind() == Kind.RESTORE
                                                    || task.kind() == Kind.MOVE);
                    case RECEIVE -> Stream.of(task.node(), task.target());
                    case DOWNLOAD -> Stream.of(task.target());
                    // A swap in place cannot be undone, and may have happened.
                    case SWAP -> Stream.of(task.target()).filter(node -> !node.equals(task.node()));
                    case RECORD, CREATE, AWAIT_NODES, BLOCK, PLACE, START, UNDO, DONE, FAILED ->
                            Stream.of();
                };
        return needed.filter(node -> inventory.findAbsence(node).isPresent())
                .findFirst()
                .map(node -> "the node " + node + " is not ready");
    }
}
