package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.io.Durable;
import io.trireme.common.pem.Pem;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;

/**
 * The writer of containerd's {@code hosts.toml} files, which containerd reads for each pull. It
 * never touches a file that it has not written. One thread calls it.
 */
public final class RegistryHosts {
    private static final Logger log = LoggerFactory.getLogger(RegistryHosts.class);
    private static final Duration POLL_PERIOD = Duration.ofSeconds(2);
    private static final Duration REPAIR_PERIOD = Duration.ofMinutes(1);
    private static final String HOSTS = "hosts.toml";
    private static final int FILE_BYTES_MAX = 1 << 20;

    private final Path file;
    private final ContainerRuntime runtime;
    private final NodeEvents events;
    private Optional<RegistryConfig> applied = Optional.empty();
    private Deadline repair = Deadline.now();
    private String lastProblem = "";

    /**
     * @param file an absolute path; a missing file names no registries
     */
    public RegistryHosts(Path file, ContainerRuntime runtime, NodeEvents events) {
        this.file = file;
        this.runtime = runtime;
        this.events = events;
    }

    /**
     * Applies the file, and returns the time until the next call. An invalid one changes nothing.
     */
    public Duration sync() throws InterruptedException {
        try {
            RegistryConfig config = read();
            if (!applied.equals(Optional.of(config))
                    || (repair.passed() && !config.byHost().isEmpty())) {
                applied = Optional.empty();
                apply(config);
                applied = Optional.of(config);
                repair = Deadline.in(REPAIR_PERIOD);
            }
            lastProblem = "";
        } catch (IOException e) {
            report(e.toString());
        } catch (IllegalArgumentException e) {
            report(e.getMessage());
        }
        return POLL_PERIOD;
    }

    private void report(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            log.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", problem)
                    .log("cannot apply the registry configuration");
            events.warn("RegistryConfigFailed", "Cannot apply " + file + ": " + problem);
        }
    }

    private RegistryConfig read() throws IOException {
        Optional<byte[]> content = find(file);
        if (content.isEmpty()) {
            return RegistryConfig.EMPTY;
        }
        var config = RegistryConfig.parse(content.get(), file.toRealPath().getParent());
        for (var registry : config.byHost().values()) {
            if (registry.ca().isPresent()) {
                requireCertificates(registry.ca().get());
            }
        }
        return config;
    }

    private static void requireCertificates(Path ca) throws IOException {
        byte[] pem =
                find(ca).orElseThrow(() -> new IllegalArgumentException(ca + " does not exist"));
        try {
            var _ = Pem.certificates(pem);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(ca + ": " + e.getMessage(), e);
        }
    }

    private void apply(RegistryConfig config) throws IOException, InterruptedException {
        Optional<Path> directory = runtime.findRegistryDirectory();
        if (directory.isEmpty()) {
            if (config.byHost().isEmpty()) {
                return;
            }
            throw new IllegalArgumentException(
                    "containerd reads no registry directory; set config_path = \"/etc/containerd/certs.d\" under [plugins.\"io.containerd.grpc.v1.cri\".registry] in /etc/containerd/config.toml, and restart containerd");
        }
        removeOthers(directory.get(), config);
        var foreign = new ArrayList<String>();
        for (String host : config.byHost().keySet()) {
            Path hosts = directory.get().resolve(host).resolve(HOSTS);
            Optional<String> present = findText(hosts);
            String wanted = config.hostsToml(host);
            if (present.isPresent() && !present.get().startsWith(RegistryConfig.MARKER)) {
                foreign.add(hosts.toString());
            } else if (!present.equals(Optional.of(wanted))) {
                Durable.createDirectories(hosts.getParent());
                Durable.write(hosts, wanted);
                log.atInfo().addKeyValue("file", hosts).log("registry configured");
            }
        }
        if (!foreign.isEmpty()) {
            throw new IllegalArgumentException(
                    "the agent does not replace files that it has not written; remove "
                            + String.join(" and ", foreign));
        }
    }

    private static void removeOthers(Path directory, RegistryConfig config) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (var hosts = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (Path host : hosts) {
                if (!config.byHost().containsKey(host.getFileName().toString())
                        && findText(host.resolve(HOSTS))
                                .filter(text -> text.startsWith(RegistryConfig.MARKER))
                                .isPresent()) {
                    Files.deleteIfExists(host.resolve(HOSTS));
                    try {
                        Files.deleteIfExists(host);
                    } catch (DirectoryNotEmptyException _) {
                        // The other files are the operator's.
                    }
                }
            }
        }
    }

    private static Optional<String> findText(Path path) throws IOException {
        return find(path).map(bytes -> new String(bytes, UTF_8));
    }

    private static Optional<byte[]> find(Path path) throws IOException {
        try (var in = Files.newInputStream(path)) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
            if (content.length > FILE_BYTES_MAX) {
                throw new IllegalArgumentException(path + " is larger than 1 MiB");
            }
            return Optional.of(content);
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }
}
