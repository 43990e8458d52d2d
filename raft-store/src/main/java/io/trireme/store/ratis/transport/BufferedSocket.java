package io.trireme.store.ratis.transport;

import org.apache.ratis.util.function.CheckedRunnable;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * A socket with buffers, for use below TLS. The JDK's TLS otherwise makes one system call to write
 * each record of 16 KiB, and two to read it.
 */
final class BufferedSocket extends Socket {
    /** Four full TLS records. */
    private static final int BUFFER_BYTES = 66 << 10;

    private InputStream in;
    private OutputStream out;
    private volatile boolean corked;

    BufferedSocket() {
        super(Proxy.NO_PROXY);
    }

    /** A server socket that accepts buffered sockets. */
    static final class Listener extends ServerSocket {
        Listener() throws IOException {}

        @Override
        public BufferedSocket accept() throws IOException {
            var socket = new BufferedSocket();
            implAccept(socket);
            return socket;
        }
    }

    @Override
    public synchronized InputStream getInputStream() throws IOException {
        if (in == null) {
            in = new BufferedInputStream(super.getInputStream(), BUFFER_BYTES);
        }
        return in;
    }

    @Override
    public synchronized OutputStream getOutputStream() throws IOException {
        if (out == null) {
            out =
                    new BufferedOutputStream(super.getOutputStream(), BUFFER_BYTES) {
                        @Override
                        public synchronized void flush() throws IOException {
                            if (!corked) {
                                super.flush();
                            }
                        }
                    };
        }
        return out;
    }

    /** Runs writes, and replaces their flushes with one at the end. */
    void writeCorked(CheckedRunnable<IOException> writes) throws IOException {
        corked = true;
        try {
            writes.run();
        } finally {
            corked = false;
        }
        getOutputStream().flush();
    }
}
