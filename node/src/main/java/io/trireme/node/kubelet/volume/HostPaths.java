package io.trireme.node.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HostPathVolumeSource;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The checks of a hostPath volume's type. Symlinks are followed, as the pod's author chose the
 * path.
 */
final class HostPaths {
    private HostPaths() {}

    /** Creates the path if its type asks for that, and checks the type. */
    static void prepare(HostPathVolumeSource source) throws IOException {
        FileName path = FileName.of(source.getPath());
        if (path.components().contains(FileName.PARENT)) {
            throw new VolumeException("invalid HostPath `" + path + "`: must not contain '..'");
        }
        switch (requireNonNullElse(source.getType(), "")) {
            case "" -> {}
            case "DirectoryOrCreate" -> {
                createDirectories(path);
                require(path, FileStatus.Type.DIRECTORY, "directory");
            }
            case "FileOrCreate" -> {
                createFile(path);
                require(path, FileStatus.Type.REGULAR, "file");
            }
            case "Directory" -> require(path, FileStatus.Type.DIRECTORY, "directory");
            case "File" -> require(path, FileStatus.Type.REGULAR, "file");
            case "Socket" -> require(path, FileStatus.Type.SOCKET, "socket file");
            case "CharDevice" ->
                    require(path, FileStatus.Type.CHARACTER_DEVICE, "character device");
            case "BlockDevice" -> require(path, FileStatus.Type.BLOCK_DEVICE, "block device");
            default -> throw new VolumeException(source.getType() + " is an invalid volume type");
        }
    }

    /** Returns the path as the container runtime needs it. */
    static String absolute(HostPathVolumeSource source) {
        return source.getPath().startsWith("/") ? source.getPath() : "/" + source.getPath();
    }

    private static void require(FileName path, FileStatus.Type type, String description)
            throws IOException {
        if (!findType(path.components()).equals(Optional.of(type))) {
            throw new VolumeException(
                    "hostPath type check failed: " + path + " is not a " + description);
        }
    }

    private static void createDirectories(FileName path) throws IOException {
        List<FileName> names = path.components();
        for (int i = 0; i < names.size(); i++) {
            if (findType(names.subList(0, i + 1)).isEmpty()) {
                try (var parent = open(names.subList(0, i))) {
                    parent.ensureDirectory(names.get(i), 0755).close();
                }
            }
        }
    }

    /** As in Kubernetes, the file's directory has to exist. */
    private static void createFile(FileName path) throws IOException {
        List<FileName> names = path.components();
        if (findType(names).isEmpty()) {
            try (var parent = open(names.subList(0, names.size() - 1));
                    var file = parent.createFile(names.getLast())) {
                file.setMode(0644);
            } catch (SystemCallException e) {
                e.rethrowUnless(SystemCallException.EEXIST);
            }
        }
    }

    static Optional<FileStatus.Type> findType(List<FileName> names) throws IOException {
        try (var file = open(names)) {
            return Optional.of(file.status().type());
        } catch (SystemCallException e) {
            e.rethrowUnless(SystemCallException.ENOENT, SystemCallException.ENOTDIR);
            return Optional.empty();
        }
    }

    private static Descriptor open(List<FileName> names) throws SystemCallException {
        return Descriptor.openTrusted(
                new FileName(
                        names.stream()
                                .map(FileName::octets)
                                .collect(Collectors.joining("/", "/", ""))));
    }
}
