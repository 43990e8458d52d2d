package io.trireme.chaostests.nodes;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.machines.ExitHook;
import io.trireme.chaostests.machines.FileTree;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Three machines that run containerd and have Trireme's package, but no JDK and no checkout. Each
 * has its own namespaces, /etc, /run and /var/lib, like the nodes of a local cluster.
 */
final class EmptyMachines implements AutoCloseable {
    static final List<String> NAMES = List.of("node-1", "node-2", "node-3");

    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    /** nsenter does not move a process into the machine's cgroups, which a file lists. */
    private static final String ENTER_CGROUP =
            "while read -r d; do echo $$ >\"$d/$1/system/cgroup.procs\"; done <\"$0\"; shift; exec \"$@\"";

    /** A local node boots with the link that an installed agent has to make. */
    private static final String UNLINK_CNI = "[ ! -L /opt/cni/bin ] || rm /opt/cni/bin";

    /** Creates the runtime's own archive, which a tarball has too. */
    private static final String ARCHIVE_JDK =
            "\"$0/runtime/bin/java\" -Xshare:dump -XX:+UseCompactObjectHeaders";

    /** Merges the JVMs' class lists, without what only holds within one list, into one archive. */
    private static final String ARCHIVE_LOADED =
            """
            cd "$0" && . lib/launch.sh && mkdir lib/aot
            sed -e '/ source: /d' -e '/^@cp /d' -e 's/ id: .*//' "$1"/*.classes | awk '!seen[$0]++' >"$1/classes"
            %s -XX:SharedArchiveFile=lib/aot/new "-XX:SharedClassListFile=$1/classes" -cp "$(class_path server "$0/lib")"
            ln lib/aot/new lib/aot/server.aot && mv lib/aot/new lib/aot/command.aot
            """
                    .formatted(ARCHIVE_JDK);

    private final Path root;
    private final Path machines;
    private final ExitHook atExit;

    private EmptyMachines(Path root) {
        this.root = root;
        this.machines = root.resolve("machines");
        this.atExit = new ExitHook(root.toString(), this::remove);
    }

    static EmptyMachines boot() throws IOException, InterruptedException {
        var machines = new EmptyMachines(Files.createTempDirectory("trireme-install-"));
        machines.atExit.register();
        boolean booted = false;
        try {
            machines.unpack();
            machines.start();
            for (String name : NAMES) {
                machines.on(name).output("sh", "-c", UNLINK_CNI);
                machines.hide(name, Path.of(System.getProperty("java.home")));
                machines.hide(name, CHECKOUT);
            }
            booted = true;
            return machines;
        } finally {
            if (!booted) {
                machines.close();
            }
        }
    }

    /**
     * Unpacks {@code -Dinstall.tarball}. By default it lays out the tarball's files without its AOT
     * caches, whose training would double the test's time.
     */
    private void unpack() throws IOException, InterruptedException {
        String home = Files.createDirectory(home()).toString();
        String tarball = System.getProperty("install.tarball");
        if (tarball == null) {
            Programs.HOST.output(
                    CHECKOUT + "/deploy/packaging/package.sh",
                    CHECKOUT + "/deploy/target/dist",
                    home,
                    "tree");
            Programs.HOST.output("sh", "-c", ARCHIVE_JDK, home);
        } else {
            Programs.HOST.output("tar", "-xzf", tarball, "--strip-components=1", "-C", home);
        }
    }

    /** The machines can see the directory of the launcher that starts them. */
    private void start() throws IOException, InterruptedException {
        Programs.HOST.output(
                launcher(),
                "up",
                "--machines-only",
                "--runtime=containerd",
                "--nodes=" + NAMES.size(),
                "--port=0",
                "--dir=" + machines);
    }

    /** The directory of the local cluster that consists of these machines. */
    Path directory() {
        return machines;
    }

    private String launcher() {
        return home().resolve("bin/trireme").toString();
    }

    private Path home() {
        return root.resolve("trireme");
    }

    private void hide(String machine, Path directory) throws IOException, InterruptedException {
        on(machine)
                .output(
                        "sh",
                        "-c",
                        "[ ! -d \"$0\" ] || mount -t tmpfs tmpfs \"$0\"",
                        directory.toString());
    }

    /**
     * Runs programs on a machine, with {@code trireme} on the PATH and kubectl as administrator.
     */
    Programs on(String machine) throws IOException {
        String pid =
                Files.readString(machines.resolve("run/" + machine + ".pid"))
                        .strip()
                        .split(" ", 2)[0];
        return new Programs(
                List.of(
                        "sh",
                        "-c",
                        ENTER_CGROUP,
                        machines + "/run/cgroups",
                        machine,
                        "nsenter",
                        "--all",
                        "--target=" + pid,
                        "env",
                        "-i",
                        "HOME=/tmp",
                        "PATH="
                                + home().resolve("bin")
                                + ":/usr/sbin:/sbin:"
                                + System.getenv("PATH"),
                        "KUBECONFIG=/etc/trireme/admin.kubeconfig",
                        "TRIREME_SERVER_JAVA_OPTIONS=-XX:TieredStopAtLevel=1"));
    }

    /** Runs a command line as a user would type it. */
    Result type(String machine, String commandLine) throws IOException, InterruptedException {
        return on(machine).run("sh", "-c", commandLine);
    }

    /**
     * As {@link #type}. If the package has no AOT caches, later servers and commands start from an
     * archive of the classes that this command and its services have loaded.
     */
    Result typeAndCacheClasses(String machine, String commandLine)
            throws IOException, InterruptedException {
        if (Files.exists(home().resolve("lib/aot"))) {
            return type(machine, commandLine);
        }
        String option = "-XX:DumpLoadedClassList=" + machines + "/%p.classes";
        Result result =
                on(machine).run("env", "TRIREME_JAVA_OPTIONS=" + option, "sh", "-c", commandLine);
        if (result.success()) {
            Programs.HOST.output(
                    "bash", "-ec", ARCHIVE_LOADED, home().toString(), machines.toString());
        }
        return result;
    }

    @Override
    public void close() throws IOException {
        remove();
        atExit.cancel();
    }

    private void remove() throws IOException {
        try {
            if (Files.exists(machines)) {
                Programs.HOST.output(launcher(), "down", "--delete", "--dir=" + machines);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while stopping the machines", e);
        }
        FileTree.delete(root);
    }
}
