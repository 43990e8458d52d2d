package io.trireme.node.network;

import io.trireme.common.loop.Work;
import io.trireme.node.linux.IpPrefix;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Gives a new sandbox the addresses that its pod had. Without a control plane, no other node could
 * learn of new ones. CRI cannot request an address, but the host-local plugin assigns the next free
 * one after its {@code last_reserved_ip}. Such sandboxes are created one at a time.
 */
final class PreviousAddresses {
    private final Path allocations;
    private final ReentrantLock turn = new ReentrantLock(true);

    PreviousAddresses(Path allocations) {
        this.allocations = allocations;
    }

    /**
     * @param ranges the node's pod ranges, in the order of the CNI configuration
     */
    void create(List<String> addresses, List<IpPrefix> ranges, Work creation)
            throws IOException, InterruptedException {
        var positions = new HashMap<Path, byte[]>();
        turn.lockInterruptibly();
        try {
            for (int i = 0; i < ranges.size(); i++) {
                Path file = allocations.resolve("last_reserved_ip." + i);
                var wanted =
                        addresses.stream()
                                .flatMap(text -> IpPrefix.parseAddress(text).stream())
                                .filter(ranges.get(i)::contains)
                                .findFirst();
                if (wanted.isPresent()) {
                    if (Files.exists(file)) {
                        positions.put(file, Files.readAllBytes(file));
                    }
                    Files.createDirectories(allocations);
                    Files.writeString(file, predecessor(wanted.get()).getHostAddress());
                }
            }
            creation.run();
        } finally {
            try {
                // Other pods continue the rotation, which delays the reuse of an address.
                for (var position : positions.entrySet()) {
                    Files.write(position.getKey(), position.getValue());
                }
            } finally {
                turn.unlock();
            }
        }
    }

    private static InetAddress predecessor(InetAddress address) throws IOException {
        byte[] bytes = address.getAddress();
        for (int i = bytes.length - 1; i >= 0; i--) {
            bytes[i]--;
            if (bytes[i] != (byte) 0xff) {
                break;
            }
        }
        return InetAddress.getByAddress(bytes);
    }
}
