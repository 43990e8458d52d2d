package io.trireme.node.kubelet.fence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A watchdog device that resets the machine when the enforcer fails.
 *
 * @param timeout the time from the last write to the reset
 */
public record Watchdog(Path device, Duration timeout) {
    static final String SYSFS = "sys/class/watchdog";

    /** WDIOF_MAGICCLOSE. Without it, the enforcer's death would stop the timer. */
    private static final int MAGIC_CLOSE = 0x100;

    /** WDIOF_ALARMONLY. */
    private static final int ALARM_ONLY = 0x400;

    /**
     * Reads a device's properties without opening it, since opening starts its timer.
     *
     * @param root of the machine's file system
     * @throws IllegalArgumentException if the fence cannot use the device
     */
    public static Watchdog inspect(Path device, Path root) {
        Path sysfs = root.resolve(SYSFS);
        try {
            Path real = device.toRealPath();
            Path properties = sysfs.resolve(sysfsName(real));
            String identity = Files.readString(properties.resolve("identity")).strip();
            // Debian 12's kernel does not show the options.
            int options =
                    Files.exists(properties.resolve("options"))
                            ? read(properties, "options")
                            : MAGIC_CLOSE;
            if (identity.equals("iamt_wdt") || (options & ALARM_ONLY) != 0) {
                throw unusable(device, "it only raises an alarm, and never resets the machine");
            }
            if (identity.equals("iTCO_wdt")
                    && Files.readString(root.resolve("proc/cpuinfo")).contains(" hypervisor")) {
                throw unusable(device, "QEMU may suppress the reset of a virtual TCO watchdog");
            }
            if (read(properties, "nowayout") != 0) {
                throw unusable(
                        device,
                        "it cannot be stopped (nowayout), so it would reset the machine after the last fenced pod");
            }
            if ((options & MAGIC_CLOSE) == 0) {
                throw unusable(device, "it stops when its process dies (no magic close)");
            }
            int seconds = read(properties, "timeout");
            if (seconds < 5) {
                throw unusable(device, "its timeout of " + seconds + " s is below 5 s");
            }
            return new Watchdog(real, Duration.ofSeconds(seconds));
        } catch (NoSuchFileException e) {
            throw unusable(device, "there is no " + e.getFile());
        } catch (IOException | NumberFormatException e) {
            throw unusable(device, "cannot read its properties in " + sysfs + ": " + e);
        }
    }

    /** {@code /dev/watchdog} is a second device file of the first watchdog. */
    static String sysfsName(Path realDevice) {
        String name = realDevice.getFileName().toString();
        return name.equals("watchdog") ? "watchdog0" : name;
    }

    /** The form in the fence's files: "SECONDS DEVICE". */
    String format() {
        return timeout.toSeconds() + " " + device;
    }

    static Optional<Watchdog> parse(String line) {
        String[] fields = line.split(" ", 2);
        return line.matches("[0-9]{1,6} /.+")
                ? Optional.of(
                        new Watchdog(
                                Path.of(fields[1]), Duration.ofSeconds(Long.parseLong(fields[0]))))
                : Optional.empty();
    }

    private static int read(Path properties, String name) throws IOException {
        return Integer.decode(Files.readString(properties.resolve(name)).strip());
    }

    private static IllegalArgumentException unusable(Path device, String reason) {
        return new IllegalArgumentException("cannot use the watchdog " + device + ": " + reason);
    }
}
