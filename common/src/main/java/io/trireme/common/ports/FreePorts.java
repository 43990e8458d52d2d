package io.trireme.common.ports;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Finds ports on loopback for servers that must come back on the same port after a crash, and keeps
 * them until this process ends: whether a server listens there or is down, no other process that
 * looks for a port here finds it free, and no outgoing connection gets it.
 *
 * <p>A port is kept by a socket that is bound to it and never listens. Linux lets only one bind a
 * port without SO_REUSEADDR; with that option, which servers set, others may then listen beside it.
 * Other systems do not, so there a port was only free a moment ago.
 */
public final class FreePorts {
    /** Below what systems hand to outgoing connections, on Linux from 32768. */
    private static final int PORT_MIN = 20_000;

    private static final int PORT_MAX = 32_000;
    private static final int ATTEMPTS_MAX = 1_000;

    /** Of the process, as ports are: a socket that nobody refers to is closed by its cleaner. */
    private static final Set<Socket> KEPT = ConcurrentHashMap.newKeySet();

    private final RandomGenerator random;
    private final Set<Integer> given = new HashSet<>();

    public FreePorts(RandomGenerator random) {
        this.random = random;
    }

    /**
     * A port that nobody else has.
     *
     * @throws IOException if there is none
     */
    public int next() throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int port = random.nextInt(PORT_MIN, PORT_MAX);
            if (!given.contains(port) && keep(port)) {
                given.add(port);
                return port;
            }
        }
        throw new IOException("no free port between " + PORT_MIN + " and " + PORT_MAX);
    }

    /** The wanted port if a server can listen there, else another one. */
    public int preferring(int wanted) throws IOException {
        // Connections of a server that ended may occupy it for a minute, and hinder no new server.
        boolean free = keep(wanted) || isFree(wanted);
        return free && given.add(wanted) ? wanted : next();
    }

    private static boolean keep(int port) throws IOException {
        var keeper = new Socket();
        keeper.setReuseAddress(false);
        try {
            keeper.bind(loopback(port));
        } catch (BindException _) {
            keeper.close();
            return false;
        }
        keeper.setReuseAddress(true);
        if (isFree(port)) {
            KEPT.add(keeper);
            return true;
        }
        keeper.close();
        return isFree(port);
    }

    /** Whether a server can listen there now. */
    private static boolean isFree(int port) throws IOException {
        try (var server = new ServerSocket()) {
            server.setReuseAddress(true);
            server.bind(loopback(port));
            return true;
        } catch (BindException _) {
            return false;
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
