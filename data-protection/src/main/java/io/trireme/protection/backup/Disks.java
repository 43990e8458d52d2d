package io.trireme.protection.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * The disks behind directories, as Linux shows them. Partitions and logical volumes count as the
 * disks that hold them.
 *
 * @param sys where sysfs is mounted
 */
record Disks(Path sys) {
    static final Disks SYSTEM = new Disks(Path.of("/sys"));

    private static final Set<String> NETWORK_TYPES = Set.of("nfs", "nfs4", "cifs", "smb3", "ceph");

    /**
     * A file system.
     *
     * @param device its major and minor number, such as {@code 8:1}
     */
    record Volume(String type, String device) {
        static Volume of(Path directory) throws IOException {
            long device = (long) Files.getAttribute(directory, "unix:dev");
            // Linux has the minor number's low byte, 12 bits of the major, and the minor's rest.
            long major = (device >> 8) & 0xfff;
            long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
            return new Volume(Files.getFileStore(directory).type(), major + ":" + minor);
        }
    }

    /** Whether a copy is known to survive the loss of the original's disks. */
    boolean areApart(Volume copy, Volume original) throws IOException {
        if (NETWORK_TYPES.contains(copy.type()) && !NETWORK_TYPES.contains(original.type())) {
            return true;
        }
        Set<Path> one = disksOf(sys.resolve("dev/block").resolve(copy.device()));
        Set<Path> other = disksOf(sys.resolve("dev/block").resolve(original.device()));
        return !one.isEmpty() && !other.isEmpty() && Collections.disjoint(one, other);
    }

    /** Empty if no hardware is known, as for tmpfs, Btrfs and loop devices. */
    private static Set<Path> disksOf(Path link) throws IOException {
        if (Files.notExists(link)) {
            return Set.of();
        }
        Path device = link.toRealPath();
        if (Files.exists(device.resolve("partition"))) {
            return disksOf(device.getParent());
        }
        if (Files.exists(device.resolve("device"))) {
            return Set.of(device);
        }
        var disks = new HashSet<Path>();
        try (var members = Files.newDirectoryStream(device.resolve("slaves"))) {
            for (Path member : members) {
                disks.addAll(disksOf(member));
            }
        }
        return disks;
    }
}
