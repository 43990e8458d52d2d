package io.trireme.machine.localnodes;

import io.trireme.machine.cluster.Daemons;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One cgroup: a directory in each cgroup v1 hierarchy, or one directory in the unified hierarchy.
 */
record Cgroup(List<Path> directories) {
    static final Path MOUNT = Path.of("/sys/fs/cgroup");

    /** The cgroup v2 controllers that pods use. */
    private static final List<String> CONTROLLERS =
            List.of("cpu", "cpuset", "io", "memory", "pids");

    private static final String PROCESSES = "cgroup.procs";

    Cgroup {
        directories = List.copyOf(directories);
    }

    /**
     * The cgroup in which to create a cluster's. With cgroup v1 that is the caller's, so that its
     * limits apply to the cluster. With v2 it is the root, because a cgroup that has processes
     * cannot pass controllers on to its children.
     *
     * @param membership the lines of {@code /proc/self/cgroup}
     */
    static Cgroup parentForClusters(Path mount, List<String> membership) {
        if (Files.exists(mount.resolve("cgroup.controllers"))) {
            return new Cgroup(List.of(mount));
        }
        var directories = new ArrayList<Path>();
        for (String line : membership) {
            String[] fields = line.split(":", 3);
            Path hierarchy = mount.resolve(fields[1].replace("name=", ""));
            if (Files.exists(hierarchy.resolve("tasks"))) {
                // In a container, the mount's root may already be the caller's cgroup.
                Path own = hierarchy.resolve(fields[2].substring(1));
                directories.add(Files.isDirectory(own) ? own : hierarchy);
            }
        }
        return new Cgroup(directories);
    }

    Cgroup child(String name) {
        return new Cgroup(directories.stream().map(directory -> directory.resolve(name)).toList());
    }

    boolean exists() {
        return !directories.isEmpty() && directories.stream().allMatch(Files::isDirectory);
    }

    /** Creates the cgroup unless it exists. Its parent must exist. */
    Cgroup create() throws IOException {
        for (Path directory : directories) {
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(directory);
            }
            // A v1 cpuset accepts no process until it has CPUs and memory nodes.
            if (Files.exists(directory.resolve("cpuset.cpu_exclusive"))) {
                for (String file : List.of("cpuset.cpus", "cpuset.mems")) {
                    Files.writeString(
                            directory.resolve(file),
                            Files.readString(directory.resolveSibling(file)));
                }
                Files.writeString(directory.resolve("cgroup.clone_children"), "1");
            }
        }
        return this;
    }

    /** Enables the v2 controllers for the children. Only the root may have processes then. */
    void delegateControllers() throws IOException {
        for (Path directory : directories) {
            Path available = directory.resolve("cgroup.controllers");
            if (Files.exists(available)) {
                List<String> controllers = List.of(Files.readString(available).strip().split(" "));
                if (!controllers.containsAll(List.of("cpu", "memory"))) {
                    throw new IOException(
                            "pods need the cgroup controllers cpu and memory, but "
                                    + available
                                    + " lists "
                                    + controllers);
                }
                String enable =
                        controllers.stream()
                                .filter(CONTROLLERS::contains)
                                .map(controller -> "+" + controller)
                                .collect(Collectors.joining(" "));
                write(directory.resolve("cgroup.subtree_control"), enable);
            }
        }
    }

    /** Sets the CPU weight to a multiple of the default. */
    void weigh(int multiple) throws IOException {
        for (Path directory : directories) {
            writeIfPresent(directory.resolve("cpu.shares"), String.valueOf(1024 * multiple));
            writeIfPresent(
                    directory.resolve("cpu.weight"),
                    String.valueOf(Math.min(10_000, 100 * multiple)));
        }
    }

    void add(ProcessHandle process) throws IOException {
        for (Path directory : directories) {
            write(directory.resolve(PROCESSES), String.valueOf(process.pid()));
        }
    }

    /** Kills all processes in the cgroup and its descendants, and removes the directories. */
    void destroy() throws IOException, InterruptedException {
        Daemons.newWait()
                .until(
                        "the removal of the cgroups " + directories,
                        () -> {
                            boolean gone = true;
                            for (Path directory : directories) {
                                gone &= tryDestroy(directory);
                            }
                            return gone;
                        });
    }

    private static boolean tryDestroy(Path directory) throws IOException {
        try {
            for (String pid : Files.readAllLines(directory.resolve(PROCESSES))) {
                // Processes outside the caller's PID namespace are listed as 0.
                if (!pid.equals("0")) {
                    ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
                }
            }
            // A process that cgroup v1 has frozen does not die.
            writeIfPresent(directory.resolve("freezer.state"), "THAWED");
            try (var children = Files.newDirectoryStream(directory, Files::isDirectory)) {
                for (Path child : children) {
                    tryDestroy(child);
                }
            }
            Files.delete(directory);
        } catch (IOException _) {
            // Still busy, or removed meanwhile by the container runtime. The result tells which.
        }
        return Files.notExists(directory);
    }

    private static void writeIfPresent(Path file, String text) throws IOException {
        if (Files.exists(file)) {
            write(file, text);
        }
    }

    /** The JDK's message for a failed write does not name the file. */
    private static void write(Path file, String text) throws IOException {
        try {
            Files.writeString(file, text);
        } catch (FileSystemException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "cannot write \"" + text + "\" to " + file + ": " + e.getMessage(), e);
        }
    }
}
