package io.trireme.node.kubelet.volume;

import static io.trireme.node.kubelet.volume.SystemCallException.EBUSY;
import static io.trireme.node.kubelet.volume.SystemCallException.EEXIST;
import static io.trireme.node.kubelet.volume.SystemCallException.EISDIR;
import static io.trireme.node.kubelet.volume.SystemCallException.ENOENT;
import static io.trireme.node.kubelet.volume.SystemCallException.ENOTEMPTY;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Recursive deletion of a tree that a container may have built.
 *
 * <p>A directory is entered only after {@code rmdir} has reported that it is not empty. For a mount
 * point the kernel reports EBUSY instead, so it is unmounted and nothing is deleted through it. The
 * walk holds one descriptor and no recursion, so depth has no limit.
 */
final class TreeRemoval {
    private static final int PENDING_MAX = 1024;

    /** A directory on the way down, with subdirectories that still have to be emptied. */
    private record Level(FileStatus directory, Deque<FileName> pending) {}

    private TreeRemoval() {}

    /** Removes an entry of any type, if it exists, with everything below it. */
    static void remove(Descriptor parent, FileName name) throws IOException {
        while (!removeUnlessFilled(parent, name)) {
            empty(parent, name);
        }
    }

    private static void empty(Descriptor parent, FileName name) throws IOException {
        var levels = new ArrayDeque<Level>();
        Descriptor current = parent.openDirectory(name);
        try {
            levels.push(new Level(current.status(), new ArrayDeque<>()));
            while (true) {
                Deque<FileName> pending = levels.element().pending();
                if (pending.isEmpty()) {
                    removeEntries(current, pending);
                }
                if (!pending.isEmpty()) {
                    current = move(current, pending.pop());
                    levels.push(new Level(current.status(), new ArrayDeque<>(1)));
                    continue;
                }
                levels.pop();
                if (levels.isEmpty()) {
                    return;
                }
                current = move(current, FileName.PARENT);
                if (!current.status().isSameFile(levels.element().directory())) {
                    throw new IOException(
                            "a directory below " + name + " moved during its removal");
                }
            }
        } finally {
            current.close();
        }
    }

    private static Descriptor move(Descriptor from, FileName name) throws SystemCallException {
        try (from) {
            return from.openDirectory(name);
        }
    }

    /** Removes files and empty directories, and collects the directories that are not empty. */
    private static void removeEntries(Descriptor directory, Deque<FileName> filled)
            throws SystemCallException {
        try (var reader = directory.openDirectory(FileName.CURRENT)) {
            for (var names = reader.nextEntries();
                    !names.isEmpty() && filled.size() < PENDING_MAX;
                    names = reader.nextEntries()) {
                for (FileName name : names) {
                    if (!removeUnlessFilled(directory, name)) {
                        filled.push(name);
                    }
                }
                shareCarrier();
            }
        }
    }

    // Native calls never unmount a virtual thread, and a large tree takes minutes.
    @SuppressWarnings("ThreadPriorityCheck")
    private static void shareCarrier() {
        Thread.yield();
    }

    /** Returns false if the entry is a directory that has entries of its own. */
    private static boolean removeUnlessFilled(Descriptor parent, FileName name)
            throws SystemCallException {
        while (true) {
            try {
                unlinkOrRemoveDirectory(parent, name);
                return true;
            } catch (SystemCallException e) {
                e.rethrowUnless(EBUSY, ENOENT, ENOTEMPTY, EEXIST);
                if (!e.is(EBUSY)) {
                    return e.is(ENOENT);
                }
                Mounts.unmount(parent, name);
            }
        }
    }

    private static void unlinkOrRemoveDirectory(Descriptor parent, FileName name)
            throws SystemCallException {
        try {
            parent.unlink(name);
        } catch (SystemCallException e) {
            e.rethrowUnless(EISDIR);
            parent.removeDirectory(name);
        }
    }
}
