package io.trireme.deploy.command;

import io.trireme.api.pod.Amounts;
import io.trireme.api.quantity.Quantity;
import io.trireme.api.text.Durations;
import io.trireme.config.ConfigException;
import io.trireme.config.Values;
import io.trireme.node.kubelet.KubeletPolicy;
import io.trireme.node.kubelet.eviction.EvictionConfig;
import io.trireme.node.kubelet.fence.MachineWatchdogs;
import io.trireme.node.kubelet.fence.Watchdog;
import io.trireme.node.kubelet.image.ImageFiles;
import io.trireme.node.kubelet.image.ImageGcConfig;
import io.trireme.node.kubelet.pod.Sysctls;
import io.trireme.node.kubelet.shutdown.ShutdownConfig;

import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The options of {@code trireme agent} by which its kubelet manages the machine. */
final class KubeletPolicyOptions {
    private static final String DEFAULT = " (default: ${DEFAULT-VALUE})";
    private static final Set<String> RESERVABLE = Set.of("cpu", "memory", "ephemeral-storage");

    @Option(
            names = "--pod-manifest-path",
            paramLabel = "DIR",
            description =
                    "the manifests of static pods; \"\" for none (default: DATA-DIR/manifests)")
    private String manifestPath;

    @Option(
            names = "--allowed-unsafe-sysctls",
            split = ",",
            paramLabel = "NAME",
            description = "further sysctls that pods may set; a name may end in *")
    private List<String> unsafeSysctls = List.of();

    @Option(
            names = "--kube-reserved",
            split = ",",
            paramLabel = "RESOURCE=AMOUNT",
            description = "cpu, memory and ephemeral-storage to keep for the agent and the runtime")
    private Map<String, String> kubeReserved = Map.of();

    @Option(
            names = "--system-reserved",
            split = ",",
            paramLabel = "RESOURCE=AMOUNT",
            description = "resources reserved for the operating system")
    private Map<String, String> systemReserved = Map.of();

    @Option(
            names = "--eviction-hard",
            paramLabel = "LIST",
            description =
                    "thresholds below which pods are evicted at once, such as `memory.available<500Mi`; \"\" for none (default: Kubernetes')")
    private String evictionHard = EvictionConfig.HARD_DEFAULT;

    @Option(
            names = "--eviction-soft",
            paramLabel = "LIST",
            description = "thresholds below which pods are evicted after a grace period")
    private String evictionSoft = "";

    @Option(
            names = "--eviction-soft-grace-period",
            paramLabel = "LIST",
            description = "the period of each soft threshold, such as memory.available=1m30s")
    private String softGracePeriod = "";

    @Option(
            names = "--eviction-max-pod-grace-period",
            paramLabel = "SECONDS",
            description =
                    "for a pod to exit at a soft threshold; negative for the pod's own" + DEFAULT)
    private int maxPodGraceSeconds = 0;

    @Option(
            names = "--eviction-minimum-reclaim",
            paramLabel = "LIST",
            description =
                    "how far above its threshold a signal must rise, such as nodefs.available=1Gi")
    private String minimumReclaim = "";

    @Option(
            names = "--eviction-pressure-transition-period",
            paramLabel = "DURATION",
            description = "how long a pressure condition outlasts its cause" + DEFAULT)
    private String transitionPeriod = "5m";

    @Option(
            names = "--image-archive-dir",
            paramLabel = "DIR",
            description =
                    "image archives to import; \"\" for none (default: /var/lib/trireme-images)")
    private String archiveDirectory;

    @Option(
            names = "--registry-config",
            paramLabel = "FILE",
            description =
                    "registries' mirrors and CAs; \"\" for none (default: /etc/trireme/registries.yaml)")
    private String registryConfig;

    @Option(
            names = "--image-gc-high-threshold",
            paramLabel = "PERCENT",
            description =
                    "the disk usage at which unused images are removed; 100 for never" + DEFAULT)
    private int imageGcHigh = 85;

    @Option(
            names = "--image-gc-low-threshold",
            paramLabel = "PERCENT",
            description = "the disk usage at which image removal stops" + DEFAULT)
    private int imageGcLow = 80;

    @Option(
            names = "--minimum-image-ttl-duration",
            paramLabel = "DURATION",
            description = "a younger image is never removed" + DEFAULT)
    private String imageMinimumAge = "2m";

    @Option(
            names = "--image-maximum-gc-age",
            paramLabel = "DURATION",
            description =
                    "an image that was unused for this long is removed; 0s for never" + DEFAULT)
    private String imageMaximumAge = "0s";

    @Option(
            names = "--shutdown-grace-period",
            paramLabel = "DURATION",
            description = "how long the machine's shutdown waits for pods; needs systemd" + DEFAULT)
    private String shutdownPeriod = "0s";

    @Option(
            names = "--shutdown-grace-period-critical-pods",
            paramLabel = "DURATION",
            description = "the last part of that time, for critical pods" + DEFAULT)
    private String shutdownCriticalPeriod = "0s";

    @Option(
            names = "--fence-watchdog",
            paramLabel = "DEVICE",
            description =
                    "a watchdog device that resets the machine if fenced pods cannot be stopped (default: none)")
    private String fenceWatchdog = "";

    /**
     * @throws ConfigException if a value is invalid
     */
    KubeletPolicy policy(Path dataDirectory) {
        try {
            Optional<Watchdog> named =
                    Optional.of(fenceWatchdog)
                            .filter(text -> !text.isEmpty())
                            .map(text -> Watchdog.inspect(Values.path(text), Path.of("/")));
            return new KubeletPolicy(
                    path(manifestPath, dataDirectory.resolve("manifests"))
                            .map(Path::toAbsolutePath),
                    EvictionConfig.parse(
                            new EvictionConfig.Flags(
                                    evictionHard, evictionSoft, softGracePeriod, minimumReclaim),
                            duration("--eviction-pressure-transition-period", transitionPeriod),
                            Duration.ofSeconds(maxPodGraceSeconds)),
                    amounts("--kube-reserved", kubeReserved)
                            .plus(amounts("--system-reserved", systemReserved)),
                    new ImageGcConfig(
                            imageGcHigh,
                            imageGcLow,
                            duration("--minimum-image-ttl-duration", imageMinimumAge),
                            duration("--image-maximum-gc-age", imageMaximumAge)),
                    new ShutdownConfig(
                            duration("--shutdown-grace-period", shutdownPeriod),
                            duration(
                                    "--shutdown-grace-period-critical-pods",
                                    shutdownCriticalPeriod)),
                    new Sysctls(unsafeSysctls),
                    named,
                    new MachineWatchdogs(named),
                    imageFiles());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    /** The defaults are outside the data directory, so they can be filled before a join. */
    private ImageFiles imageFiles() {
        var registries = path(registryConfig, Path.of("/etc/trireme/registries.yaml"));
        if (registryConfig != null && registries.filter(Files::notExists).isPresent()) {
            throw AgentOptions.invalid("--registry-config", registryConfig, "a file that exists");
        }
        return new ImageFiles(
                path(archiveDirectory, Path.of("/var/lib/trireme-images")), registries);
    }

    private static Optional<Path> path(String option, Path preset) {
        return option == null
                ? Optional.of(preset)
                : Optional.of(option).filter(text -> !text.isEmpty()).map(Values::path);
    }

    private static Amounts amounts(String option, Map<String, String> given) {
        var amounts = new TreeMap<String, Long>();
        given.forEach((name, text) -> {
            if (!RESERVABLE.contains(name)
                    || !text.matches("[0-9]{1,15}(\\.[0-9]+)?([mkMGT]|[KMGT]i)?")) {
                throw AgentOptions.invalid(
                        option,
                        name + "=" + text,
                        "cpu, memory or ephemeral-storage with a quantity, such as cpu=200m");
            }
            var quantity = Quantity.parse(text);
            amounts.put(name, name.equals(Amounts.CPU) ? quantity.milliValue() : quantity.value());
        });
        return new Amounts(amounts);
    }

    static Duration duration(String option, String text) {
        return Durations.parse(text)
                .filter(duration -> !duration.isNegative())
                .orElseThrow(
                        () -> AgentOptions.invalid(option, text, "a duration such as 90s or 5m"));
    }
}
