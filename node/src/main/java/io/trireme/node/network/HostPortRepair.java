package io.trireme.node.network;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Links;
import io.trireme.node.network.CniCache.Attachment;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The repair of host ports. The portmap plugin writes a pod's iptables rules only when its sandbox
 * starts, so this runs it again after a firewall has flushed them.
 */
final class HostPortRepair {
    private static final Logger log = LoggerFactory.getLogger(HostPortRepair.class);
    private static final String CHAIN = "CNI-HOSTPORT-DNAT";
    private static final Pattern ENTRY_RULE = Pattern.compile("(?m)^-A PREROUTING .*-j " + CHAIN);
    private static final List<String> PLUGIN_DIRECTORIES =
            List.of("/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni");

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The time that the runtime gets to finish the removal of a sandbox's network. */
    private static final Duration TEARDOWN = Duration.ofSeconds(3);

    private final CniCache cache;
    private final Commands commands;
    private final Wakeup wakeup = new Wakeup();

    /** The pods that lack their rules, and when to stop waiting for their teardown. */
    private final Map<Attachment, Deadline> missing = new HashMap<>();

    private final Set<Attachment> restored = new HashSet<>();

    HostPortRepair(Path cacheDirectory, Commands commands) {
        this.cache = new CniCache(cacheDirectory);
        this.commands = commands;
    }

    /** A flush removes the rules of both families, so one chain stands for them. */
    void watch(KernelMonitor kernel, IpFamily family) {
        kernel.onChainEmpty(family.nftHeader() + " nat", CHAIN, wakeup::signal);
    }

    void run(Duration interval) throws InterruptedException {
        BackgroundLoop.repeat(() -> sync() ? interval : TEARDOWN, TEARDOWN, wakeup);
    }

    /** Returns whether all rules were in place. */
    private boolean sync() throws IOException, InterruptedException {
        List<Attachment> pods =
                cache.list().stream().filter(pod -> pod.portmapInput().isPresent()).toList();
        var failures = new ArrayList<String>();
        // Rules that were restored during a teardown would take the port from its next pod.
        for (Attachment pod : List.copyOf(restored)) {
            if (!pods.contains(pod) && tryPortmap("DEL", pod, failures)) {
                restored.remove(pod);
            }
        }
        List<Attachment> damaged = findDamaged(pods);
        boolean intact = missing.isEmpty();
        for (Attachment pod : damaged) {
            restored.add(pod);
            if (tryPortmap("ADD", pod, failures)) {
                missing.remove(pod);
                log.atWarn().addKeyValue("sandbox", pod.sandboxId()).log("host ports repaired");
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
        return intact;
    }

    private boolean tryPortmap(String command, Attachment pod, List<String> failures)
            throws InterruptedException {
        try {
            portmap(command, pod);
            return true;
        } catch (IOException | CommandException e) {
            failures.add("sandbox " + pod.sandboxId() + ": " + e.getMessage());
            return false;
        }
    }

    private List<Attachment> findDamaged(List<Attachment> pods) throws InterruptedException {
        var lacking = new LinkedHashSet<Attachment>();
        for (IpFamily family :
                pods.stream().flatMap(pod -> pod.families().stream()).distinct().toList()) {
            String rules =
                    commands.run(
                            family.nftHeader() + "tables",
                            "--wait",
                            "--table",
                            "nat",
                            "--list-rules");
            // A teardown never removes the entry rule.
            boolean flushed = !ENTRY_RULE.matcher(rules).find();
            for (Attachment pod : pods) {
                if (pod.families().contains(family)
                        && (flushed || !rules.contains(pod.sandboxId()))) {
                    lacking.add(pod);
                    missing.putIfAbsent(pod, flushed ? Deadline.now() : Deadline.in(TEARDOWN));
                }
            }
        }
        if (!lacking.isEmpty()) {
            Links links = Links.read(commands);
            lacking.removeIf(pod -> links.find(pod.device()).isEmpty());
        }
        missing.keySet().retainAll(lacking);

        return lacking.stream().filter(pod -> missing.get(pod).passed()).toList();
    }

    private void portmap(String command, Attachment pod) throws IOException, InterruptedException {
        Path plugin =
                PLUGIN_DIRECTORIES.stream()
                        .map(directory -> Path.of(directory, "portmap"))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException("portmap is in none of " + PLUGIN_DIRECTORIES));
        var argv =
                List.of(
                        "env",
                        "CNI_COMMAND=" + command,
                        "CNI_CONTAINERID=" + pod.sandboxId(),
                        "CNI_NETNS=" + pod.namespace(),
                        "CNI_IFNAME=eth0",
                        "CNI_PATH=" + plugin.getParent(),
                        plugin.toString());
        var result = commands.execute(argv, pod.portmapInput().orElseThrow(), TIMEOUT);
        if (result.exitCode() != 0) {
            // Plugins print their errors on standard output.
            throw new IOException("portmap failed: " + result.stdout() + result.stderr());
        }
    }
}
