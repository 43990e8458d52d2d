package io.trireme.node.kubelet.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.Amounts;
import io.trireme.apiserver.metrics.BuildInfo;
import io.trireme.node.kubelet.pod.HugePages;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The facts of this machine that do not change while the agent runs.
 *
 * @param info without the runtime's version
 */
public record Machine(Map<String, Quantity> capacity, NodeSystemInfo info) {

    /** Reads the facts, and creates the kubelet's directory. */
    public static Machine read(Path rootDirectory, int maxPods) {
        try {
            Files.createDirectories(rootDirectory);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot create the kubelet's directory " + rootDirectory, e);
        }
        long cores =
                text("/proc/cpuinfo").lines().filter(line -> line.startsWith("processor")).count();
        var capacity = new TreeMap<String, Quantity>();
        capacity.put("cpu", quantity(String.valueOf(cores)));
        capacity.put("memory", quantity(number("/proc/meminfo", "MemTotal:\\s+(\\d+)") + "Ki"));
        capacity.put(
                "ephemeral-storage",
                quantity(rootDirectory.toFile().getTotalSpace() / 1024 + "Ki"));
        capacity.put("pods", quantity(String.valueOf(maxPods)));
        capacity.putAll(hugePages(Path.of("/sys/kernel/mm/hugepages")));
        var info = new NodeSystemInfo();
        info.setOperatingSystem("linux");
        info.setArchitecture(System.getProperty("os.arch").replace("aarch64", "arm64"));
        info.setKernelVersion(System.getProperty("os.version"));
        info.setOsImage(
                find("/etc/os-release", "(?m)^PRETTY_NAME=\"?([^\"\\n]*)").orElse("Unknown"));
        info.setMachineID(text("/etc/machine-id").strip());
        info.setSystemUUID(text("/sys/class/dmi/id/product_uuid").strip());
        info.setBootID(text("/proc/sys/kernel/random/boot_id").strip());
        info.setKubeletVersion(BuildInfo.GIT_VERSION);
        info.setKubeProxyVersion("");
        return new Machine(Collections.unmodifiableMap(capacity), info);
    }

    /** The kernel has a directory such as {@code hugepages-2048kB} for each page size. */
    static Map<String, Quantity> hugePages(Path directory) {
        var capacity = new TreeMap<String, Quantity>();
        for (String name : requireNonNullElse(directory.toFile().list(), new String[0])) {
            long kibibytes = Long.parseLong(name.replaceAll("\\D", ""));
            long pages =
                    find(directory.resolve(name, "nr_hugepages").toString(), "(\\d+)")
                            .map(Long::valueOf)
                            .orElse(0L);
            capacity.put(
                    HugePages.PREFIX + quantity(kibibytes + "Ki"),
                    quantity(pages * kibibytes + "Ki"));
        }
        return capacity;
    }

    /** The capacity less the given amounts, and never negative. */
    public Map<String, Quantity> capacityLess(Amounts withheld) {
        var rest = new TreeMap<>(capacity);
        withheld.byName()
                .forEach((name, amount) -> {
                    long left = Math.max(0, Amounts.of(capacity).amount(name) - amount);
                    if (amount > 0) {
                        rest.put(
                                name,
                                quantity(
                                        name.equals(Amounts.CPU)
                                                ? left + "m"
                                                : left / 1024 + "Ki"));
                    }
                });
        return Collections.unmodifiableMap(rest);
    }

    /** A resource of which a reservation would leave nothing. */
    public Optional<String> findExceeded(Amounts reserved) {
        return reserved.byName().keySet().stream()
                .filter(name -> reserved.amount(name) >= Amounts.of(capacity).amount(name))
                .findFirst();
    }

    /** In the form that the API server stores, so that an unchanged status compares equal. */
    public static Quantity quantity(String text) {
        return new Quantity(io.trireme.api.quantity.Quantity.canonical(text));
    }

    private static long number(String file, String regex) {
        return Long.parseLong(
                find(file, regex)
                        .orElseThrow(() -> new IllegalStateException("cannot read " + file)));
    }

    private static Optional<String> find(String file, String regex) {
        return Pattern.compile(regex)
                .matcher(text(file))
                .results()
                .findFirst()
                .map(match -> match.group(1));
    }

    /** Empty for a file that this machine does not have. */
    private static String text(String file) {
        // Not Files.readString: it first reads a single byte, and a sysctl file ends after one
        // read.
        try {
            return String.join("\n", Files.readAllLines(Path.of(file), UTF_8));
        } catch (NoSuchFileException | AccessDeniedException _) {
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
