package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * A pod's {@code fsGroup} for the contents of a persistent volume. Another pod may change the
 * volume meanwhile, so files are reached by descriptor and no symlink is followed.
 */
record FsGroup(int group, boolean onRootMismatch) {
    private static final Logger log = LoggerFactory.getLogger(FsGroup.class);
    private static final int FILE_BITS = 0660;
    private static final int DIRECTORY_BITS = 02770;
    private static final int DEPTH_MAX = 2048;
    private static final int EPERM = 1;
    private static final int EOPNOTSUPP = 95;

    private record Level(Descriptor directory, Deque<FileName> names) {}

    static Optional<FsGroup> of(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getSecurityContext())
                .filter(context -> context.getFsGroup() != null)
                .map(context ->
                        new FsGroup(
                                context.getFsGroup().intValue(),
                                "OnRootMismatch".equals(context.getFsGroupChangePolicy())));
    }

    static int groupOf(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:gid");
    }

    /** Changes the root last, so that a root that matches proves a complete run. */
    void apply(Path root) throws IOException {
        int rootMode = (Integer) Files.getAttribute(root, "unix:mode");
        if (onRootMismatch
                && groupOf(root) == group
                && (rootMode & DIRECTORY_BITS) == DIRECTORY_BITS) {
            return;
        }
        var levels = new ArrayDeque<Level>();
        long rejected = 0;
        try (var top = Descriptor.openTrusted(FileName.of(root.toString()))) {
            enter(top, levels);
            while (!levels.isEmpty()) {
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("the change of ownership was canceled");
                }
                try {
                    rejected += step(levels) ? 0 : 1;
                } catch (SystemCallException e) {
                    e.rethrowUnless(SystemCallException.ENOENT, EPERM, EOPNOTSUPP);
                    rejected += e.is(SystemCallException.ENOENT) ? 0 : 1;
                }
            }
        } finally {
            for (Level level : levels) {
                level.directory().close();
            }
        }
        if (rejected > 0) {
            log.atWarn()
                    .addKeyValue("volume", root)
                    .addKeyValue("files", rejected)
                    .log("the file system rejected the pod's fsGroup");
        }
    }

    /** Returns false if the file system rejected a change. */
    private boolean step(Deque<Level> levels) throws IOException {
        Level level = levels.element();
        if (level.names().isEmpty()) {
            try {
                level.names().addAll(level.directory().nextEntries());
            } catch (SystemCallException e) {
                levels.pop().directory().close();
                throw e;
            }
        }
        if (level.names().isEmpty()) {
            try (var finished = levels.pop().directory()) {
                return change(finished, DIRECTORY_BITS);
            }
        }
        try (var entry = level.directory().openPath(level.names().pop())) {
            if (entry.status().type() != FileStatus.Type.DIRECTORY) {
                return change(entry, FILE_BITS);
            }
            enter(entry, levels);
            return true;
        }
    }

    private static void enter(Descriptor directory, Deque<Level> levels) throws IOException {
        if (levels.size() == DEPTH_MAX) {
            throw new IOException(
                    "the volume has more than " + DEPTH_MAX + " levels of directories");
        }
        levels.push(new Level(directory.openDirectory(FileName.CURRENT), new ArrayDeque<>()));
    }

    private boolean change(Descriptor file, int bits) throws SystemCallException {
        FileStatus status = file.status();
        try {
            file.setOwner(FileName.EMPTY, Descriptor.UNCHANGED, group);
            if (status.type() != FileStatus.Type.SYMLINK) {
                // fchmod rejects a descriptor that was opened as a path.
                Libc.call("chmod", file, file.procPath(), status.mode() | bits);
            }
            return true;
        } catch (SystemCallException e) {
            // As in Kubernetes, no such error stops the pod: NFS and FUSE return many kinds.
            return e.is(SystemCallException.ENOENT);
        }
    }
}
