package io.trireme.machine.localnodes;

import io.trireme.config.admin.RejectedException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The privileges and programs that real nodes need from the machine. */
public final class Prerequisites {
    /** Program to Debian package. */
    private static final Map<String, String> PROGRAMS =
            Map.of(
                    "containerd", "containerd",
                    "ctr", "containerd",
                    "runc", "runc",
                    "nft", "nftables",
                    "conntrack", "conntrack",
                    "ip", "iproute2",
                    "busybox", "busybox-static",
                    "unshare", "util-linux",
                    "nsenter", "util-linux",
                    "tar", "tar");

    private static final List<String> CNI_DIRECTORIES =
            List.of("/usr/lib/cni", "/usr/libexec/cni", "/opt/cni/bin");
    private static final List<String> CNI_PLUGINS =
            List.of("bridge", "host-local", "loopback", "portmap");

    private Prerequisites() {}

    /**
     * @throws RejectedException naming everything that is missing
     */
    public static void require(boolean uplink) throws IOException {
        requireRoot();
        var wanted = new TreeMap<>(PROGRAMS);
        if (uplink) {
            wanted.put("slirp4netns", "slirp4netns");
        }
        wanted.keySet().removeIf(program -> find(program).isPresent());
        if (findCniDirectory().isEmpty()) {
            wanted.put("the CNI plugins", "containernetworking-plugins");
        }
        if (!wanted.isEmpty()) {
            throw new RejectedException(
                    "real nodes need %s; on Debian: apt-get install %s"
                            .formatted(
                                    String.join(", ", wanted.keySet()),
                                    String.join(" ", new TreeSet<>(wanted.values()))));
        }
    }

    static void requireRoot() throws IOException {
        Path self = Path.of("/proc/self");
        if (!Files.exists(self)) {
            throw new RejectedException("real nodes need Linux");
        }
        if (!Files.getAttribute(self, "unix:uid").equals(0)) {
            throw new RejectedException("real nodes need root; run the command with sudo");
        }
    }

    /** The caller's PATH and the directories of administrative programs, which it may lack. */
    static List<String> searchPath() {
        return Stream.concat(
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(":")),
                        Stream.of("/usr/sbin", "/usr/bin", "/sbin", "/bin"))
                .filter(directory -> directory.startsWith("/"))
                .distinct()
                .toList();
    }

    static Path program(String name) {
        return find(name).orElseThrow(() -> new RejectedException(name + " is not on the PATH"));
    }

    static Path cniDirectory() {
        return findCniDirectory()
                .orElseThrow(() -> new RejectedException("no CNI plugins in " + CNI_DIRECTORIES));
    }

    private static Optional<Path> find(String program) {
        return searchPath().stream()
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static Optional<Path> findCniDirectory() {
        return CNI_DIRECTORIES.stream()
                .map(Path::of)
                .filter(directory ->
                        CNI_PLUGINS.stream().map(directory::resolve).allMatch(Files::isExecutable))
                .findFirst();
    }
}
