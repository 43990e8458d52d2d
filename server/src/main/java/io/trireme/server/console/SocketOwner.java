package io.trireme.server.console;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The user at the other end of an IPv4 loopback connection, from Linux's table of sockets. */
final class SocketOwner {
    private static final Path SELF = Path.of("/proc/self");
    private static final List<Path> TABLES =
            List.of(SELF.resolve("net/tcp"), SELF.resolve("net/tcp6"));
    private static final String ESTABLISHED = "01";

    private SocketOwner() {}

    static boolean isSupported() {
        return Files.isReadable(TABLES.getFirst());
    }

    /** Whether the client's socket belongs to the user of this process. */
    static boolean isThisUser(InetSocketAddress client, InetSocketAddress server)
            throws IOException {
        for (Path table : TABLES.stream().filter(Files::isReadable).toList()) {
            try (var lines = Files.lines(table)) {
                var uid = findUid(lines, client, server);
                if (uid.isPresent()) {
                    int own = (int) Files.getAttribute(SELF, "unix:uid");
                    return uid.get().equals(Integer.toUnsignedString(own));
                }
            }
        }
        return false;
    }

    /** Skips sockets that no process holds, because the kernel lists those as root's. */
    static Optional<String> findUid(
            Stream<String> table, InetSocketAddress client, InetSocketAddress server) {
        var local = spellings(client);
        var remote = spellings(server);
        return table.map(line -> line.strip().split(" +", 11))
                .filter(row -> row.length > 9 && local.contains(row[1]) && remote.contains(row[2]))
                .filter(row -> row[3].equals(ESTABLISHED) && !row[9].equals("0"))
                .map(row -> row[7])
                .findFirst();
    }

    /** The address as an IPv4 socket and as an IPv6 socket show it. */
    private static List<String> spellings(InetSocketAddress address) {
        String plain =
                word(address.getAddress().getAddress()) + ":%04X".formatted(address.getPort());
        return List.of(plain, "0".repeat(16) + word(new byte[] {0, 0, -1, -1}) + plain);
    }

    private static String word(byte[] bytes) {
        return "%08X".formatted(ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt());
    }
}
