package io.trireme.node.network;

import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.KernelMonitor;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The kernel settings that the pod network and the service proxy need. They are read and written by
 * programs, so that they apply where all other commands do.
 */
public final class Sysctls {
    private static final String NET = "/proc/sys/net/";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long CONNTRACK_PER_CORE = 32_768;
    private static final long CONNTRACK_MIN = 131_072;
    private static final long CONNTRACK_MAX = 1_048_576;

    /** Both on every node: pods have link-local addresses, which policies must cover. */
    private static final List<String> BRIDGE_FILTERS =
            List.of("bridge/bridge-nf-call-iptables", "bridge/bridge-nf-call-ip6tables");

    private final Commands commands;
    private final Consumer<String> changes;

    public Sysctls(Commands commands, Consumer<String> changes) {
        this.commands = commands;
        this.changes = changes;
    }

    void sync(NetworkPlan plan) throws InterruptedException {
        for (IpPrefix range : plan.self().podRanges()) {
            if (range.family() == IpFamily.IPV4) {
                enable("ipv4/ip_forward");

            } else {
                forwardIpv6(plan.uplink());
            }
        }
        for (String name : BRIDGE_FILTERS) {
            filterBridgedPackets(name);
        }
    }

    /** Makes reverse path filtering loose on one device, whatever the machine's setting is. */
    void allowAsymmetricRoutes(String device) throws InterruptedException {
        String name = "ipv4/conf/" + device + "/rp_filter";
        if (!read(name).equals("2")) {
            write(name, "2");
        }
    }

    /** Forwarding is not watched here, because its changes are routing events. */
    static void watch(KernelMonitor kernel, Runnable listener) {
        BRIDGE_FILTERS.forEach(name -> kernel.onSysctlOff(Path.of(NET, name), listener));
    }

    /**
     * Sets kube-proxy's timeouts where the kernel's defaults are in force. With those, a
     * half-closed connection loses its address translation after a minute. Conntrack must be
     * loaded.
     */
    public void syncConntrackTimeouts() throws InterruptedException {
        replace("netfilter/nf_conntrack_tcp_timeout_close_wait", "60", "3600");
        replace("netfilter/nf_conntrack_tcp_timeout_established", "432000", "86400");
    }

    /**
     * Raises the size of the conntrack table to kube-proxy's. It is the whole machine's, and can be
     * written only in the first network namespace.
     */
    public void syncConntrackMax(int cores) throws InterruptedException {
        String name = "netfilter/nf_conntrack_max";
        long wanted = Math.clamp(CONNTRACK_PER_CORE * cores, CONNTRACK_MIN, CONNTRACK_MAX);
        if (commands.execute(List.of("test", "-w", NET + name), "", TIMEOUT).exitCode() == 0) {
            long size = Long.parseLong(read(name));
            // 0 means no limit.
            if (size != 0 && size < wanted) {
                write(name, String.valueOf(wanted));
            }
        }
    }

    private void replace(String name, String expected, String value) throws InterruptedException {
        if (read(name).equals(expected)) {
            write(name, value);
        }
    }

    private void forwardIpv6(String uplink) throws InterruptedException {
        String forwarding = "ipv6/conf/all/forwarding";
        if (!read(forwarding).equals("1")) {
            // With forwarding on, the value 1 ignores router advertisements, and the node would
            // lose its default route.
            replace("ipv6/conf/" + uplink + "/accept_ra", "1", "2");
            write(forwarding, "1");
        }
    }

    /** Without this, a reply from a Service's endpoint on the same bridge is not translated. */
    private void filterBridgedPackets(String name) throws InterruptedException {
        String value = read(name);
        if (value.isEmpty()) {
            try {
                commands.run("modprobe", "br_netfilter");
            } catch (CommandException e) {
                throw new IllegalStateException(
                        "the kernel module br_netfilter is not loaded, and loading it failed", e);
            }
        }
        if (!value.equals("1")) {
            write(name, "1");
        }
    }

    private void enable(String name) throws InterruptedException {
        if (!read(name).equals("1")) {
            write(name, "1");
        }
    }

    /** Empty if the kernel has no such setting. */
    private String read(String name) throws InterruptedException {
        return commands.execute(List.of("cat", NET + name), "", TIMEOUT).stdout().strip();
    }

    private void write(String name, String value) throws InterruptedException {
        commands.run(List.of("tee", NET + name), value + "\n");
        changes.accept("sysctl net/" + name + "=" + value);
    }
}
