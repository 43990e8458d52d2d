package io.trireme.chaostests.machines;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Network namespaces that see each other over a bridge and nothing else. A direction is cut by
 * giving the sender a hardware address of the receiver that nobody has: its packets leave, and are
 * lost without a word, while those of the other direction arrive.
 */
final class Namespaces implements AutoCloseable {
    private static final String WHAT = "namespaces of the test's own cannot be made";
    private static final String NOBODY = "02:00:00:00:ff:ff";

    private final String prefix =
            "trm" + Long.toHexString(ThreadLocalRandom.current().nextLong() >>> 36);
    private final String bridge = prefix + "-bridge";
    private final List<String> made = new ArrayList<>();
    private int count;

    private Namespaces() {}

    static Namespaces make(int count) throws InterruptedException {
        var namespaces = new Namespaces();
        try {
            namespaces.addBridge();
            for (int i = 0; i < count; i++) {
                namespaces.attach();
            }
            return namespaces;
        } catch (AssertionError | InterruptedException e) {
            namespaces.close();
            throw e;
        }
    }

    private void addBridge() throws InterruptedException {
        add(bridge);
        Shell.require(WHAT, "ip -n " + bridge + " link add bridge type bridge");
        Shell.require(WHAT, "ip -n " + bridge + " link set bridge up");
    }

    /** Adds a namespace to the bridge, and returns its index. */
    int attach() throws InterruptedException {
        int i = count++;
        add(name(i));
        Shell.require(
                WHAT,
                "ip -n %s link add eth0 address %s type veth peer name port%d netns %s"
                        .formatted(name(i), hardware(i), i, bridge));
        Shell.require(WHAT, "ip -n %s link set port%d master bridge up".formatted(bridge, i));
        Shell.require(WHAT, "ip -n %s addr add %s/24 dev eth0".formatted(name(i), address(i)));
        Shell.require(WHAT, "ip -n " + name(i) + " link set eth0 up");
        for (int other = 0; other < i; other++) {
            heal(i, other);
            heal(other, i);
        }
        return i;
    }

    private void add(String name) throws InterruptedException {
        Shell.require(WHAT, "ip netns add " + name);
        made.add(name);
        Shell.require(WHAT, "ip -n " + name + " link set lo up");
    }

    String name(int index) {
        return prefix + "-" + (index + 1);
    }

    /** Of the block for documentation (RFC 5737), in a namespace without a route to elsewhere. */
    String address(int index) {
        return "192.0.2." + (11 + index);
    }

    private static String hardware(int index) {
        return "02:00:00:00:00:%02x".formatted(index + 1);
    }

    /** From now on what one sends to another is lost. */
    void cut(int from, int to) throws InterruptedException {
        neighbour(from, to, NOBODY);
    }

    void heal(int from, int to) throws InterruptedException {
        neighbour(from, to, hardware(to));
    }

    /** Replaces the nftables rules for the packets that one namespace gets from the others. */
    void filter(int index, List<String> rules) throws InterruptedException {
        var script =
                new StringBuilder(
                        "flush ruleset; add table ip fault; add chain ip fault in { type filter hook input priority 0; }");
        rules.forEach(rule -> script.append("; add rule ip fault in iifname eth0 ").append(rule));
        Shell.require(
                "packets cannot be filtered", "ip netns exec " + name(index) + " nft " + script);
    }

    private void neighbour(int from, int to, String hardware) throws InterruptedException {
        Shell.require(
                WHAT,
                "ip -n %s neigh replace %s lladdr %s dev eth0 nud permanent"
                        .formatted(name(from), address(to), hardware));
    }

    /** Removes them; their processes must have ended. */
    @Override
    public void close() {
        try {
            for (String name : made) {
                Shell.words("ip netns del " + name);
            }
            made.clear();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
