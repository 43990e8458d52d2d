package io.trireme.node.kubelet.volume;

import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Mounts with options that a user wrote, which only the node's {@code mount} can interpret. */
final class MountProgram {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private MountProgram() {}

    /** Creates a mount point below the pod's volumes, without opening one that exists. */
    static Path prepareTarget(PodDirectory pod, String plugin, String name) throws IOException {
        List<String> parent = PodDirectory.volumes(plugin);
        Path target = Path.of(pod.path(parent, name));
        try (var directory = pod.open(parent)) {
            if (!MountTable.isMountPoint(target)) {
                directory.ensureDirectory(FileName.entry(name), 0750).close();
            }
        }
        return target;
    }

    /**
     * @param type empty to let the program detect it
     */
    static List<String> command(String type, List<String> options, String source, Path target) {
        var argv = new ArrayList<>(List.of("mount"));
        if (!type.isEmpty()) {
            argv.addAll(List.of("-t", type));
        }
        if (!options.isEmpty()) {
            argv.addAll(List.of("-o", String.join(",", options)));
        }
        argv.addAll(List.of("--", source, target.toString()));
        return argv;
    }

    static void run(List<String> argv) throws InterruptedException {
        try {
            new Commands().run(argv, "", TIMEOUT);
        } catch (CommandException e) {
            throw new VolumeException("mount failed: " + e.getMessage(), e);
        }
    }
}
