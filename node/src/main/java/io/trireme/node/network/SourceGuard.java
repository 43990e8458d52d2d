package io.trireme.node.network;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.Transaction;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A gate that binds each pod's addresses to its bridge port, because NetworkPolicies identify a pod
 * by its address. It reads the runtime's records, so it also covers pods that are already running.
 */
public final class SourceGuard implements NetworkGate, AutoCloseable {
    static final String TABLE = "bridge trireme-sources";

    private final NetworkGate next;
    private final GuardTable table;

    /** The uids of the pods that have a sandbox on the pod network. */
    private final Set<String> attached = ConcurrentHashMap.newKeySet();

    private SourceGuard(NetworkGate next, CniCache cache, Commands commands) {
        this.next = next;
        this.table =
                new GuardTable(
                        commands, TABLE, SourceRules.PORTS, () -> SourceRules.of(cache.list()));
    }

    /** The reason why this kernel rejects the rules, with the remedy. It changes nothing. */
    public static Optional<String> findKernelProblem(Commands commands)
            throws InterruptedException {
        return new Nftables(commands)
                .findError(Transaction.replace(TABLE, SourceRules.sample()))
                .map(error ->
                        "NetworkPolicies need nftables' bridge family, but "
                                + error.lines().findFirst().orElseThrow()
                                + "; boot a kernel with CONFIG_NF_TABLES_BRIDGE, or give the agent --disable=network-policy");
    }

    /**
     * Writes the rules in the background.
     *
     * @param marker a file that exists while the table may
     * @throws IOException if the kernel rejects them. The node would be Ready and start no pod
     */
    public static SourceGuard open(
            NetworkGate next, PodNetworkConfig config, Path marker, Commands commands)
            throws IOException, InterruptedException {
        Optional<String> problem = findKernelProblem(commands);
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        var guard = new SourceGuard(next, new CniCache(config.cniCacheDirectory()), commands);
        guard.table.start(marker);
        return guard;
    }

    /** Deletes the rules of an earlier run. */
    public static void disable(Path marker, Commands commands)
            throws IOException, InterruptedException {
        GuardTable.delete(commands, TABLE, marker);
    }

    /** Restores the table as soon as the monitor reports a flush. */
    public void watch(KernelMonitor kernel) {
        table.watch(kernel);
    }

    @Override
    public void update(Pod pod, List<String> addresses, Runnable wake) {
        next.update(pod, addresses, wake);
        if (addresses.isEmpty()) {
            attached.remove(pod.getMetadata().getUid());
        } else {
            attached.add(pod.getMetadata().getUid());
        }
    }

    @Override
    public boolean mayStart(String podUid, boolean isStatic) throws InterruptedException {
        if (!next.mayStart(podUid, isStatic)) {
            return false;
        }
        try {
            if (attached.contains(podUid)) {
                table.sync();
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the records of the pods' networks", e);
        }
    }

    /** Leaves the rules in the kernel. */
    @Override
    public void close() {
        table.close();
    }
}
