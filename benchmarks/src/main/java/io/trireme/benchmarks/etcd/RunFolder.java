package io.trireme.benchmarks.etcd;

import io.trireme.chaostests.machines.ExitHook;
import io.trireme.chaostests.machines.FileTree;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A folder for one run's members, on the disk that is measured; it goes when the run ends. */
final class RunFolder {
    private static final int LOG_LINES = 20;

    /** Guarded by the class. */
    private static boolean exiting;

    private RunFolder() {}

    /** What is measured there. */
    @FunctionalInterface
    interface Run {
        void in(MemberPlaces places) throws IOException, InterruptedException;
    }

    /** Prints the ends of the members' logs if the run fails. */
    static void use(Path parent, PrintStream out, Run run)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(parent, "side-by-side-");
        var atExit = new ExitHook(folder.toString(), () -> killMembersAndDelete(folder));
        atExit.register();
        try {
            run.in(MemberPlaces.in(folder));
        } catch (RuntimeException e) {
            printLogs(folder, out);
            throw e;
        } finally {
            FileTree.delete(folder);
            atExit.cancel();
        }
    }

    private static void printLogs(Path folder, PrintStream out) throws IOException {
        try (var files = Files.newDirectoryStream(folder, "*.log")) {
            for (Path log : files) {
                List<String> lines = Files.readAllLines(log);
                out.println("-- " + log.getFileName());
                lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())
                        .forEach(out::println);
            }
        }
    }

    /** Starts a member that does not outlive an interrupted run. */
    static synchronized Process startMember(ProcessBuilder member) throws IOException {
        if (exiting) {
            throw new IOException("the run was interrupted");
        }
        return member.start();
    }

    private static synchronized void killMembersAndDelete(Path folder) throws IOException {
        exiting = true;
        List<ProcessHandle> members = ProcessHandle.current().children().toList();
        members.forEach(ProcessHandle::destroyForcibly);
        members.forEach(member -> member.onExit().join());
        FileTree.delete(folder);
    }
}
