package io.trireme.node.kubelet.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Resolves a subPath inside its volume and bind-mounts the result.
 *
 * <p>Another container of the pod may replace any part of the path with a symlink at any time
 * (CVE-2017-1002101). So this class resolves symlinks itself, keeps every directory on the way
 * open, and mounts the final descriptor on a path that no container can reach.
 */
final class SubPath implements AutoCloseable {
    private static final int SYMLINKS_MAX = 40;
    private static final int DEPTH_MAX = 2048;

    private final Descriptor volume;

    /** The open files from the volume down to the present position; the last is on top. */
    private final Deque<Descriptor> opened = new ArrayDeque<>();

    private final boolean createsDirectories;

    private SubPath(Descriptor volume, boolean createsDirectories) {
        this.volume = volume;
        this.createsDirectories = createsDirectories;
    }

    /** Reads the beginning of a regular file in a volume. */
    static byte[] read(String volumePath, String path, int bytesMax) throws IOException {
        try (var volume = Descriptor.openTrusted(FileName.of(volumePath));
                var walk = new SubPath(volume, false)) {
            Descriptor file = walk.resolve(FileName.of(path));
            if (file.status().type() != FileStatus.Type.REGULAR) {
                throw new IOException("it is not a regular file");
            }
            try (var input = Files.newInputStream(Path.of(file.procPath().toString()))) {
                return input.readNBytes(bytesMax);
            }
        }
    }

    /** Mounts the subPath on an entry of {@code parent}. Missing directories are created. */
    static void bind(String volumePath, String subPath, Descriptor parent, FileName name)
            throws IOException {
        try (var volume = Descriptor.openTrusted(FileName.of(volumePath));
                var walk = new SubPath(volume, true)) {
            Descriptor source = walk.resolve(FileName.of(subPath));
            FileStatus status = source.status();
            if (parent.findStatus(name).filter(status::isSameFile).isPresent()) {
                return;
            }
            TreeRemoval.remove(parent, name);
            if (status.type() == FileStatus.Type.DIRECTORY) {
                parent.ensureDirectory(name, 0750).close();
            } else {
                parent.createFile(name).close();
            }
            Mounts.bind(source, parent, name);
        }
    }

    private Descriptor resolve(FileName path) throws IOException {
        var remaining = new ArrayDeque<>(path.components());
        int symlinks = 0;
        while (!remaining.isEmpty()) {
            FileName name = remaining.pop();
            if (name.equals(FileName.PARENT)) {
                if (opened.isEmpty()) {
                    throw outside();
                }
                opened.pop().close();
                continue;
            }
            enter(name);
            if (position().status().type() == FileStatus.Type.SYMLINK) {
                if (++symlinks > SYMLINKS_MAX) {
                    throw new IOException("too many levels of symbolic links");
                }
                follow().reversed().forEach(remaining::push);
            }
        }
        return position();
    }

    private Descriptor position() {
        return opened.isEmpty() ? volume : opened.element();
    }

    private void enter(FileName name) throws IOException {
        if (opened.size() == DEPTH_MAX) {
            throw new IOException("the path has more than " + DEPTH_MAX + " levels");
        }
        Descriptor directory = position();
        if (createsDirectories && directory.findStatus(name).isEmpty()) {
            directory.ensureDirectory(name, volume.status().mode()).close();
        }
        opened.push(directory.openPath(name));
    }

    /** Leaves the symlink at the present position and returns the names to go on with. */
    private List<FileName> follow() throws IOException {
        FileName target;
        try (var link = opened.pop()) {
            target = link.readLink(FileName.EMPTY);
        }
        List<FileName> names = target.components();
        if (!target.isAbsolute()) {
            return names;
        }
        List<FileName> root = volume.readLink(volume.procPath()).components();
        if (names.size() < root.size() || !names.subList(0, root.size()).equals(root)) {
            throw outside();
        }
        close();
        return names.subList(root.size(), names.size());
    }

    private static IOException outside() {
        return new IOException("a symlink leads outside of the volume");
    }

    /** Goes back to the volume's root. */
    @Override
    public void close() throws SystemCallException {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
