package io.trireme.node.kubelet.fence;

import io.trireme.common.io.Durable;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The watchdog for guards: the device that the operator named, or else {@code softdog}. No other
 * device is chosen, because nothing shows whether its reset is wired up.
 */
public final class MachineWatchdogs implements WatchdogSource {
    private static final Logger log = LoggerFactory.getLogger(MachineWatchdogs.class);

    /** The time to unstage, which every failover of a guarded pod also waits for. */
    private static final Duration SOFTDOG_TIMEOUT = Duration.ofSeconds(12);

    private static final String SOFTDOG_IDENTITY = "Software Watchdog";

    /** PROC_PID_INIT_INO, which is the same on every Linux. */
    private static final String INITIAL_PID_NAMESPACE = "pid:[4026531836]";

    private final Path root;
    private final Path sysfs;
    private final Optional<Watchdog> named;
    private final Commands commands;

    /**
     * The device chosen in this boot. The fence may have it open, and sysfs may not describe it.
     */
    private final Path choice;

    public MachineWatchdogs(Optional<Watchdog> named) {
        this(Path.of("/"), named, new Commands());
    }

    MachineWatchdogs(Path root, Optional<Watchdog> named, Commands commands) {
        this.root = root;
        this.sysfs = root.resolve(Watchdog.SYSFS);
        this.named = named;
        this.commands = commands;
        this.choice = root.resolve("run/trireme-fence/.watchdog");
    }

    @Override
    public Watchdog require() throws IOException, InterruptedException {
        if (named.isPresent()) {
            requireNotWantedBySystemd(named.get().device());
            return named.get();
        }
        if (!Files.readSymbolicLink(root.resolve("proc/self/ns/pid"))
                .toString()
                .equals(INITIAL_PID_NAMESPACE)) {
            throw new IOException(
                    "the node runs in a container or a local cluster, and must not reset its host");
        }
        Optional<Watchdog> loaded = findSoftdog();
        Watchdog watchdog = loaded.isPresent() ? loaded.get() : loadSoftdog();
        Files.createDirectories(choice.getParent());
        Durable.write(choice, watchdog.format());
        requireNotWantedBySystemd(watchdog.device());
        return watchdog;
    }

    private Optional<Watchdog> findSoftdog() throws IOException {
        Optional<Watchdog> chosen = Watchdog.parse(readIfExists(choice));
        for (String name : names()) {
            boolean ours = chosen.filter(one -> one.device().equals(device(name))).isPresent();
            String identity = readIfExists(sysfs.resolve(name).resolve("identity"));
            if (ours && identity.isEmpty()) {
                return chosen;
            }
            if (identity.equals(SOFTDOG_IDENTITY)) {
                if (!ours && readIfExists(sysfs.resolve(name).resolve("state")).equals("active")) {
                    throw new IOException("another program uses softdog's " + device(name));
                }
                try {
                    return Optional.of(Watchdog.inspect(device(name), root));
                } catch (IllegalArgumentException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * systemd keeps trying to open its device. It would succeed once the enforcer has closed the
     * device to starve it, and would then feed it.
     */
    private void requireNotWantedBySystemd(Path device) throws IOException, InterruptedException {
        if (!Files.isDirectory(root.resolve("run/systemd/system"))
                || readSystemd("RuntimeWatchdogUSec").equals("0")) {
            return;
        }
        // Old versions of systemd do not report the device.
        String configured = readSystemd("WatchdogDevice");
        Path wanted =
                configured.startsWith("/")
                        ? root.resolve(configured.substring(1))
                        : device("watchdog0");
        if (Watchdog.sysfsName(Files.exists(wanted) ? wanted.toRealPath() : wanted)
                .equals(Watchdog.sysfsName(device))) {
            throw new IOException(
                    "systemd would feed %s and prevent the reset; set RuntimeWatchdogSec=0 in systemd's system.conf, or give systemd another device"
                            .formatted(device));
        }
    }

    private String readSystemd(String property) throws IOException, InterruptedException {
        try {
            return commands.run("systemctl", "show", "--value", "--property=" + property).strip();
        } catch (CommandException e) {
            throw new IOException("cannot read systemd's " + property + ": " + e.getMessage(), e);
        }
    }

    /** Sets every parameter that matters, because a kernel may not show them afterwards. */
    private Watchdog loadSoftdog() throws IOException, InterruptedException {
        Set<String> before = names();
        int free = 0;
        while (before.contains("watchdog" + free)) {
            free++;
        }
        // Check before loading: systemd would take the new device, and reset the machine with it.
        requireNotWantedBySystemd(device("watchdog" + free));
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
            throw new IOException(
                    "cannot load softdog (%s); install it, or name a tested device with --fence-watchdog"
                            .formatted(e.getMessage()),
                    e);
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

    private static String readIfExists(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file).strip() : "";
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
