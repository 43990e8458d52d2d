package io.trireme.machine.localnodes;

import io.trireme.config.CommandHint;
import io.trireme.config.wait.Wait;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.Daemons;
import io.trireme.machine.cluster.LocalCluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A starter of cluster processes that cannot lose one. Each process first waits for a line on its
 * standard input, which it gets once it is in its cgroup and has its pid file. If {@code up} is
 * killed before that, the input ends and the process exits.
 */
final class ProcessStarter {

    private final LocalCluster cluster;
    private final ClusterProcesses processes;
    private final BiConsumer<String, String> progress;

    ProcessStarter(LocalCluster cluster, BiConsumer<String, String> progress) {
        this.cluster = cluster;
        this.processes = cluster.processes();
        this.progress = progress;
    }

    /**
     * Where a process runs.
     *
     * @param wrapper the programs that lead there
     * @param forks how many times the wrapper forks
     */
    record Placement(Cgroup cgroup, List<String> wrapper, int forks) {
        static Placement onHost(Cgroup cgroup) {
            return new Placement(cgroup, List.of(), 0);
        }

        static Placement inNetwork(Cgroup cgroup, Namespaces network) {
            return new Placement(cgroup, network.enterNetwork(), 0);
        }

        /** As process 1 of a new PID namespace. */
        static Placement asInit(Cgroup cgroup) {
            return new Placement(cgroup, List.of("unshare", "--pid", "--fork", "--"), 1);
        }

        /**
         * As a child of a node's init. nsenter forks to enter the PID namespace. setsid forks again
         * and is then killed, so that init adopts the process. With a parent outside the namespace,
         * the node could not end before that parent had reaped it.
         */
        static Placement onNode(Cgroup cgroup, Namespaces node) {
            var wrapper = new ArrayList<>(node.enterAll());
            wrapper.addAll(List.of("setsid", "--fork", "--wait"));
            return new Placement(cgroup, wrapper, 2);
        }
    }

    /** The process, if it runs; that is then reported as progress. */
    Optional<ProcessHandle> findAndReport(String name) throws IOException {
        var running = processes.find(name);
        running.ifPresent(process -> progress.accept(name, "running, pid " + process.pid()));
        return running;
    }

    /** Starts a process unless it runs. */
    ProcessHandle ensure(String name, Placement placement, List<String> command)
            throws IOException, InterruptedException {
        var running = findAndReport(name);
        return running.isPresent() ? running.get() : start(name, placement, command);
    }

    ProcessHandle start(String name, Placement placement, List<String> command)
            throws IOException, InterruptedException {
        var words = new ArrayList<>(placement.wrapper());
        words.addAll(Daemons.GATE);
        words.addAll(command);
        var builder = processes.builder(name, words);
        isolate(builder.environment());
        Process first = builder.start();
        var chain = new ArrayList<>(List.of(first.toHandle()));
        try (var gate = first.getOutputStream()) {
            Daemons.newWait()
                    .until(
                            "the start of " + name,
                            () -> {
                                if (!first.isAlive()) {
                                    throw processes.startFailure(name);
                                }
                                while (chain.size() <= placement.forks()) {
                                    var child = chain.getLast().children().findAny();
                                    if (child.isEmpty()) {
                                        return false;
                                    }
                                    chain.add(child.get());
                                }
                                return true;
                            });
            placement.cgroup().add(chain.getLast());
            processes.register(name, chain.getLast());
            gate.write('\n');
        }
        if (placement.forks() == 2) {
            chain.get(1).destroyForcibly();
        }
        progress.accept(name, "started, pid " + chain.getLast().pid());
        return chain.getLast();
    }

    /** Waits until a started process is ready, and fails with its last output if it exits. */
    void await(String name, Wait.Attempt<Boolean, IOException> ready)
            throws IOException, InterruptedException {
        Daemons.newWait()
                .until(
                        name + "; see: " + CommandHint.of("logs " + name, cluster.folder()),
                        () -> {
                            if (processes.find(name).isEmpty()) {
                                throw processes.startFailure(name);
                            }
                            return ready.run();
                        });
    }

    /** The caller's proxies, temporary directory and the like are not valid inside the cluster. */
    private static void isolate(Map<String, String> environment) {
        environment
                .keySet()
                .removeIf(key ->
                        !key.startsWith("TRIREME_")
                                && !key.startsWith("LC_")
                                && !key.equals("LANG"));
        environment.put("PATH", String.join(":", Prerequisites.searchPath()));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
    }
}
