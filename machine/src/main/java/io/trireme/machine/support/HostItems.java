package io.trireme.machine.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The items that describe a machine and its processes. */
public final class HostItems {
    /** A busy JVM dumps slowly. The bundle's own deadline still applies. */
    private static final Duration DUMP_TIMEOUT = Duration.ofMinutes(3);

    /** A file name and its command. None sends a packet or prints the arguments of a process. */
    private static final String NETWORK =
            """
            addresses ip -details -statistics address
            routes ip route show table all
            rules ip rule
            neighbours ip neighbour
            forwarding-database bridge fdb
            nftables nft list ruleset
            listeners ss --listening --numeric --tcp --udp --processes
            sysctls sysctl --all --pattern forward|\\.rp_filter|bridge-nf|conntrack_(count|max)
            resolv.conf cat /etc/resolv.conf
            """;

    private static final String SYSTEM =
            """
            kernel uname -a
            os-release cat /etc/os-release
            load uptime
            memory cat /proc/meminfo
            pressure grep -r . /proc/pressure
            disks df -k -l
            """;

    private HostItems() {}

    public static List<BundleItem> system() {
        return commands("host", List.of(), SYSTEM);
    }

    /**
     * The state of a network namespace.
     *
     * @param enter the command prefix that enters it
     */
    public static List<BundleItem> network(String directory, List<String> enter) {
        return commands(directory + "/network", enter, NETWORK);
    }

    private static List<BundleItem> commands(String directory, List<String> prefix, String table) {
        var items = new ArrayList<BundleItem>();
        for (String line : table.lines().toList()) {
            var words = List.of(line.split(" "));
            var command = Stream.concat(prefix.stream(), words.stream().skip(1)).toList();
            items.add(BundleItem.ofCommand(directory + "/" + words.getFirst() + ".txt", command));
        }
        return items;
    }

    /** A process's log, the log before its last rotation and its output, as far as they exist. */
    public static List<BundleItem> logs(Path log, Path output) {
        return Stream.of(log, output, Path.of(log + ".1"))
                .filter(file -> !Files.notExists(file))
                .map(file -> BundleItem.ofLog("logs/" + file.getFileName(), file))
                .toList();
    }

    /** The stacks of all threads of a JVM. Only a dump to a file includes virtual threads. */
    public static String threadDump(Optional<ProcessHandle> process)
            throws IOException, InterruptedException {
        // jcmd sends SIGQUIT, which would end any other program.
        long pid =
                process.filter(one -> one.info().command().orElse("").contains("/bin/java"))
                        .orElseThrow(() ->
                                new IOException("its JVM is not running, or is another user's"))
                        .pid();
        String file = "/tmp/trireme-threads-" + UUID.randomUUID();
        // A systemd unit and a local node have a /tmp of their own.
        Path root = Path.of("/proc/" + pid + "/root");
        Path dump = Path.of(Files.isDirectory(root) ? root + file : file);
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try {
            String output =
                    BundleItem.run(
                            List.of(jcmd, Long.toString(pid), "Thread.dump_to_file", file),
                            DUMP_TIMEOUT);
            if (Files.notExists(dump)) {
                throw new IOException(
                        "jcmd: " + output.lines().limit(2).collect(Collectors.joining(" ")));
            }
            try (var in = Files.newInputStream(dump, LinkOption.NOFOLLOW_LINKS)) {
                return new String(in.readNBytes(BundleItem.BYTES_MAX + 1), UTF_8);
            }
        } finally {
            Files.deleteIfExists(dump);
        }
    }
}
