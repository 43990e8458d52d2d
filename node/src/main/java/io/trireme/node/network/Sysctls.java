package io.trireme.node.network;

import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import java.time.Duration;
import java.util.List;

/**
 * The kernel settings that the pod network needs. All belong to the network namespace. They are
 * read and written by programs, so that they apply where all other commands do.
 */
final class Sysctls {
    private static final String NET = "/proc/sys/net/";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Commands commands;

    Sysctls(Commands commands) {
        this.commands = commands;
    }

    void sync(NetworkPlan plan) throws InterruptedException {
        for (IpPrefix range : plan.self().podRanges()) {
            if (range.family() == IpFamily.IPV4) {
                enable("ipv4/ip_forward");
                filterBridgedPackets("bridge/bridge-nf-call-iptables");
            } else {
                forwardIpv6(plan.uplink());
            }
        }
        // Also without an IPv6 range: pods have link-local addresses, which policies must cover.
        filterBridgedPackets("bridge/bridge-nf-call-ip6tables");
    }

    private void forwardIpv6(String uplink) throws InterruptedException {
        String forwarding = "ipv6/conf/all/forwarding";
        if (!read(forwarding).equals("1")) {
            // With forwarding on, the value 1 ignores router advertisements, and the node would
            // lose its default route.
            String acceptAdvertisements = "ipv6/conf/" + uplink + "/accept_ra";
            if (read(acceptAdvertisements).equals("1")) {
                write(acceptAdvertisements, "2");
            }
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
    }
}
