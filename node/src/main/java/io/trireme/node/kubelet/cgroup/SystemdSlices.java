package io.trireme.node.kubelet.cgroup;

import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cgroups of pods as systemd's units. systemd overwrites a slice's files with the unit's
 * properties whenever it starts or reloads the unit, so it must know the limits.
 */
final class SystemdSlices {
    private static final String INFINITY = Long.toUnsignedString(-1);

    private final Commands commands;
    private final boolean unified;

    SystemdSlices(Commands commands, boolean unified) {
        this.commands = commands;
        this.unified = unified;
    }

    /** systemd keeps a quota in whole percent. runc rounds a container's up too. */
    static ResourceLimits rounded(ResourceLimits limits) {
        long percent = ResourceLimits.CPU_PERIOD_MICROS / 100;
        return new ResourceLimits(
                limits.cpuShares(),
                Math.ceilDiv(limits.cpuQuotaMicros(), percent) * percent,
                limits.memoryBytes());
    }

    /** Starts the slice if necessary, and sets its limits. */
    void apply(Path cgroup, ResourceLimits limits) throws IOException, InterruptedException {
        String unit = cgroup.getFileName().toString();
        long quota = limits.cpuQuotaMicros() * (1_000_000 / ResourceLimits.CPU_PERIOD_MICROS);
        var values =
                List.of(
                        unified ? "CPUWeight" : "CPUShares",
                        "t",
                        String.valueOf(
                                unified ? CgroupFileSystem.weight(limits) : limits.cpuShares()),
                        "CPUQuotaPerSecUSec",
                        "t",
                        orInfinity(quota),
                        unified ? "MemoryMax" : "MemoryLimit",
                        "t",
                        orInfinity(limits.memoryBytes()),
                        "MemoryAccounting",
                        "b",
                        "true");
        String count = String.valueOf(values.size() / 3);
        try {
            call(
                    List.of("StartTransientUnit", "ssa(sv)a(sa(sv))", unit, "replace", count),
                    values,
                    List.of("0"));
        } catch (CommandException notStarted) {
            // The unit exists. busctl prints only an error's text, which differs between versions.
            try {
                call(
                        List.of("SetUnitProperties", "sba(sv)", unit, "true", count),
                        values,
                        List.of());
            } catch (CommandException e) {
                e.addSuppressed(notStarted);
                throw new IOException(
                        "the systemd cgroup driver cannot set up " + unit + ": " + e.getMessage(),
                        e);
            }
        }
    }

    /** Stops the slices, and those below them. A slice that does not exist is no error. */
    void stop(List<Path> cgroups) throws IOException, InterruptedException {
        var argv = new ArrayList<>(List.of("systemctl", "stop"));
        cgroups.forEach(cgroup -> argv.add(cgroup.getFileName().toString()));
        try {
            commands.run(argv, "");
        } catch (CommandException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void call(List<String> method, List<String> properties, List<String> rest)
            throws InterruptedException {
        var manager =
                List.of(
                        "busctl",
                        "call",
                        "org.freedesktop.systemd1",
                        "/org/freedesktop/systemd1",
                        "org.freedesktop.systemd1.Manager");
        commands.run(
                Stream.of(manager, method, properties, rest).flatMap(List::stream).toList(), "");
    }

    private static String orInfinity(long limit) {
        return limit == 0 ? INFINITY : String.valueOf(limit);
    }
}
