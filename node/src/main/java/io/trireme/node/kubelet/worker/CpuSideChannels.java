package io.trireme.node.kubelet.worker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The CPUs' counters of thermal events, from which a container could infer its neighbours' load.
 */
final class CpuSideChannels {
    static final Path CPUS = Path.of("/sys/devices/system/cpu");

    private CpuSideChannels() {}

    /** Only those that exist, since each masked path costs every container a mount. */
    static List<String> paths(Path cpus) {
        try (var entries = Files.list(cpus)) {
            return entries.map(cpu -> cpu.resolve("thermal_throttle"))
                    .filter(Files::isDirectory)
                    .map(Path::toString)
                    .sorted()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + cpus, e);
        }
    }
}
