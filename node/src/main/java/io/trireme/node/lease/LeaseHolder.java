package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.text.Sha256;
import io.trireme.node.linux.BootId;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The machine that renews a node's Lease, as an annotation of that Lease. A copy of its disk has
 * the same name and certificate, but another boot.
 *
 * @param machine a digest of the hardware's UUID and the address, which a reboot keeps
 * @param previousBoot the boot from which it took the Lease, or its own
 */
public record LeaseHolder(String boot, String machine, String address, String previousBoot) {
    private static final String ANNOTATION = "trireme.io/holder";
    private static final Path HARDWARE_UUID = Path.of("/sys/class/dmi/id/product_uuid");

    public static LeaseHolder ofThisMachine(String address) throws IOException {
        String hardware = Files.isReadable(HARDWARE_UUID) ? Files.readString(HARDWARE_UUID) : "";
        return new LeaseHolder(thisBoot(), digest(hardware + address), address, thisBoot());
    }

    public static String thisBoot() throws IOException {
        return digest(BootId.read());
    }

    private static String digest(String text) {
        return Sha256.hex(text).substring(0, 12);
    }

    /** Empty if no agent has put its name on the Lease. */
    public static Optional<LeaseHolder> find(Lease lease) {
        String[] words =
                lease.getMetadata().getAnnotations().getOrDefault(ANNOTATION, "").split(" ", -1);
        return words.length < 4
                ? Optional.empty()
                : Optional.of(new LeaseHolder(words[0], words[1], words[2], words[3]));
    }

    LeaseHolder after(String otherBoot) {
        return new LeaseHolder(boot, machine, address, otherBoot);
    }

    public void writeTo(Lease lease) {
        lease.getMetadata()
                .getAnnotations()
                .put(ANNOTATION, String.join(" ", boot, machine, address, previousBoot));
    }
}
