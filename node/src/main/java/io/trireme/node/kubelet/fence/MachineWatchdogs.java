package io.trireme.node.kubelet.fence;

import io.trireme.api.io.Durable;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The machine's watchdogs: an idle device that the fence can use, or else {@code softdog}. */
public final class MachineWatchdogs implements WatchdogSource {
    private static final Logger log = LoggerFactory.getLogger(MachineWatchdogs.class);

    /** The time to unstage, which every failover of a guarded pod also waits for. */
    private static final Duration SOFTDOG_TIMEOUT = Duration.ofSeconds(12);

    /** PROC_PID_INIT_INO, which is the same on every Linux. */
    private static final String INITIAL_PID_NAMESPACE = "pid:[4026531836]";

    private final Path root;
    private final Path sysfs;
    private final Commands commands;

    /**
     * The device chosen in this boot. The fence may have it open, and sysfs may not describe it.
     */
    private final Path choice;

    public MachineWatchdogs() {
        this(Path.of("/"), new Commands());
    }

    MachineWatchdogs(Path root, Commands commands) {
        this.root = root;
        this.sysfs = root.resolve("sys/class/watchdog");
        this.commands = commands;
        this.choice = root.resolve("run/trireme-fence/.watchdog");
    }

    @Override
    public Watchdog require() throws IOException, InterruptedException {
        if (!Files.readSymbolicLink(root.resolve("proc/self/ns/pid"))
                .toString()
                .equals(INITIAL_PID_NAMESPACE)) {
            throw new IOException(
                    "the node runs in a container or a local cluster, and must not reset its host");
        }
        var rejected = new ArrayList<String>();
        Optional<Watchdog> found = findChosen(rejected);
        for (String name : names()) {
            if (found.isEmpty()) {
                found = findIdle(name, rejected);
            }
        }
        Watchdog watchdog = found.isPresent() ? found.get() : loadSoftdog(rejected);
        Files.createDirectories(choice.getParent());
        Durable.write(choice, watchdog.format());
        return watchdog;
    }

    private Optional<Watchdog> findChosen(List<String> rejected) throws IOException {
        return Watchdog.parse(Files.exists(choice) ? Files.readString(choice) : "")
                .filter(chosen -> Files.exists(chosen.device()))
                .flatMap(
                        chosen ->
                                Files.exists(
                                                sysfs.resolve(chosen.device().getFileName())
                                                        .resolve("timeout"))
                                        ? inspect(chosen.device(), rejected)
                                        : Optional.of(chosen));
    }

    private Optional<Watchdog> findIdle(String name, List<String> rejected) throws IOException {
        Path state = sysfs.resolve(name).resolve("state");
        if (Files.exists(state) && Files.readString(state).strip().equals("active")) {
            rejected.add("another program uses " + device(name));
            return Optional.empty();
        }
        return inspect(device(name), rejected);
    }

    private Optional<Watchdog> inspect(Path device, List<String> rejected) {
        try {
            return Optional.of(Watchdog.inspect(device, sysfs));
        } catch (IllegalArgumentException e) {
            rejected.add(e.getMessage());
            return Optional.empty();
        }
    }

    /** Sets every parameter that matters, because a kernel may not show them afterwards. */
    private Watchdog loadSoftdog(List<String> rejected) throws IOException, InterruptedException {
        Set<String> before = names();
        try {
            var _ =
                    commands.run(
                            "modprobe",
                            "--first-time",
                            "softdog",
                            "nowayout=0",
                            "soft_noboot=0",
                            "soft_margin=" + SOFTDOG_TIMEOUT.toSeconds());
        } catch (CommandException e) {
            rejected.add("cannot load softdog: " + e.getMessage());
            throw new IOException(String.join("; ", rejected), e);
        }
        Set<String> added = names();
        added.removeAll(before);
        if (added.size() != 1) {
            throw new IOException("cannot find softdog's device in " + sysfs);
        }
        Path device = device(added.iterator().next());
        log.atInfo().addKeyValue("device", device).log("loaded softdog for the node fence");
        return new Watchdog(device, SOFTDOG_TIMEOUT);
    }

    private Path device(String name) {
        return root.resolve("dev").resolve(name);
    }

    private Set<String> names() throws IOException {
        var names = new TreeSet<String>();
        if (Files.isDirectory(sysfs)) {
            try (var entries = Files.list(sysfs)) {
                entries.forEach(entry -> names.add(entry.getFileName().toString()));
            }
        }
        return names;
    }
}
