package io.trireme.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.stream.Stream;

/** The rows are those of a little-endian machine. */
final class SocketOwnerTest {
    private static final String CLIENT = "0100007F:C350";
    private static final String SERVER = "0100007F:1F90";
    private static final String MAPPED = "0000000000000000FFFF0000";

    @Test
    void theOwnerIsThatOfTheClientsEnd() {
        assertEquals(
                Optional.of("1001"),
                owner(row(SERVER, CLIENT, "01", 1000, 7), row(CLIENT, SERVER, "01", 1001, 8)));
    }

    @Test
    void anIpv6SocketWithAMappedAddressIsFound() {
        assertEquals(
                Optional.of("1001"), owner(row(MAPPED + CLIENT, MAPPED + SERVER, "01", 1001, 8)));
    }

    @Test
    void aClosedSocketIsNotTakenForRoots() {
        assertEquals(
                Optional.empty(),
                owner(row(CLIENT, SERVER, "05", 0, 0), row(CLIENT, SERVER, "01", 0, 0)));
    }

    @Test
    void anotherConnectionFromTheSamePortIsIgnored() {
        assertEquals(Optional.empty(), owner(row(CLIENT, "0100007F:0016", "01", 1000, 9)));
    }

    private static String row(String local, String remote, String state, int uid, int inode) {
        return "  3: %s %s %s 00000000:00000000 00:00000000 00000000 %5d        0 %d 1 0 20 4 30"
                .formatted(local, remote, state, uid, inode);
    }

    private static Optional<String> owner(String... rows) {
        return SocketOwner.findUid(
                Stream.of(rows),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 8080));
    }
}
