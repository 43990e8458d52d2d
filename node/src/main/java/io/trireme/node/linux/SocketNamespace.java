package io.trireme.node.linux;

import java.io.IOException;

/** The network namespace in which sockets are created. A socket stays there for good. */
@FunctionalInterface
public interface SocketNamespace {
    SocketNamespace OF_THIS_PROCESS = Creation::run;

    /** A system call whose result depends on the namespace, such as a new socket. */
    @FunctionalInterface
    interface Creation {
        int run() throws IOException;
    }

    int create(Creation creation) throws IOException;
}
