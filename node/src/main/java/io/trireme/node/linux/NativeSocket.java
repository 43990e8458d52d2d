package io.trireme.node.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A non-blocking socket of a family that the JDK lacks. The constants are those of Linux on amd64
 * and arm64, where one method handle serves all calls, since integers and pointers are passed
 * alike.
 */
// The launcher enables native access, and every buffer comes from struct.
@SuppressWarnings({"restricted", "ByteBufferBackingArray"})
public final class NativeSocket implements AutoCloseable {
    /** The result of {@link #receive} after a netlink socket's queue has overflowed. */
    public static final int OVERRUN = -2;

    public static final int AF_NETLINK = 16;
    public static final int SOCK_DGRAM = 2;
    public static final int SOCK_RAW = 3;

    private static final int NONBLOCK_AND_CLOEXEC = 0x80800;
    private static final int EINTR = 4;
    private static final int EAGAIN = 11;
    private static final int ENOBUFS = 105;
    private static final int POLLIN = 1;
    private static final int NAME_BYTES = 16;
    private static final Linker LINKER = Linker.nativeLinker();
    private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();
    private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO_OFFSET =
            CALL_STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    private static final MethodHandle CALL =
            LINKER.downcallHandle(
                    FunctionDescriptor.of(
                            JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                            JAVA_LONG),
                    Linker.Option.captureCallState("errno"));

    private final int descriptor;

    private NativeSocket(int descriptor) {
        this.descriptor = descriptor;
    }

    public static NativeSocket open(SocketNamespace namespace, int family, int type)
            throws IOException {
        return open(namespace, family, type, 0);
    }

    private static NativeSocket open(SocketNamespace namespace, int family, int type, int protocol)
            throws IOException {
        return new NativeSocket(
                namespace.create(() ->
                        check(
                                "socket",
                                call("socket", family, type | NONBLOCK_AND_CLOEXEC, protocol))));
    }

    static NativeSocket openNetlink(SocketNamespace namespace, int protocol) throws IOException {
        return open(namespace, AF_NETLINK, SOCK_RAW, protocol);
    }

    /** A zeroed C structure. */
    public static ByteBuffer struct(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    }

    public void bind(ByteBuffer address) throws IOException {
        check("bind", call("bind", descriptor, address.array(), address.capacity()));
    }

    public void setOption(int level, int name, ByteBuffer value) throws IOException {
        check(
                "setsockopt",
                call("setsockopt", descriptor, level, name, value.array(), value.capacity()));
    }

    /** Runs an ioctl on a device's {@code struct ifreq}, and returns the bytes after the name. */
    public ByteBuffer queryDevice(int request, String device) throws IOException {
        byte[] ifreq = Arrays.copyOf(device.getBytes(UTF_8), 40);
        check("device " + device, call("ioctl", descriptor, request, ifreq));
        return struct(ifreq.length - NAME_BYTES)
                .put(0, ifreq, NAME_BYTES, ifreq.length - NAME_BYTES);
    }

    public int deviceIndex(String device) throws IOException {
        return queryDevice(0x8933 /* SIOCGIFINDEX */, device).getInt(0);
    }

    /** Drops the message if a queue is full, as the network may. */
    public void send(byte[] message) throws IOException {
        int result = call("send", descriptor, message, message.length);
        if (result != -EAGAIN && result != -ENOBUFS) {
            check("send", result);
        }
    }

    /** Returns the size of the next message, -1 if there is none, or {@link #OVERRUN}. */
    public int receive(byte[] message, ByteBuffer sender) throws IOException {
        byte[] senderSize = struct(4).putInt(sender.capacity()).array();
        int result =
                call(
                        "recvfrom",
                        descriptor,
                        message,
                        message.length,
                        0,
                        sender.array(),
                        senderSize);
        return switch (-result) {
            case EAGAIN -> -1;
            case ENOBUFS -> OVERRUN;
            default -> check("recvfrom", result);
        };
    }

    /** Waits until one of the sockets has a message, a signal arrives, or the time is over. */
    public static void awaitMessage(List<NativeSocket> sockets, long millis) throws IOException {
        ByteBuffer list = struct(8 * sockets.size());
        for (NativeSocket socket : sockets) {
            list.putInt(socket.descriptor).putShort((short) POLLIN).putShort((short) 0);
        }
        int result = call("poll", list.array(), sockets.size(), (int) Math.max(0, millis));
        if (result != -EINTR) {
            check("poll", result);
        }
    }

    /** Linux releases the descriptor even if the call fails. */
    @Override
    public void close() {
        int _ = call("close", descriptor);
    }

    /** Returns a result that is not a negated errno. */
    public static int check(String subject, int result) throws IOException {
        if (result >= 0) {
            return result;
        }
        try (var arena = Arena.ofConfined()) {
            long text =
                    invoke(
                            "strerror",
                            arena.allocate(CALL_STATE),
                            new long[] {-result, 0, 0, 0, 0, 0});
            throw new IOException(
                    subject
                            + ": "
                            + MemorySegment.ofAddress(text)
                                    .reinterpret(Integer.MAX_VALUE)
                                    .getString(0));
        }
    }

    /**
     * Returns the function's result, or the negated errno.
     *
     * @param arguments each an Integer, or a byte array that is copied in and out; the rest are 0
     */
    private static int call(String function, Object... arguments) {
        try (var arena = Arena.ofConfined()) {
            long[] words = new long[6];
            var copies = new MemorySegment[arguments.length];
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof byte[] bytes) {
                    copies[i] = arena.allocateFrom(JAVA_BYTE, bytes);
                    words[i] = copies[i].address();
                } else {
                    words[i] = (Integer) arguments[i];
                }
            }
            MemorySegment state = arena.allocate(CALL_STATE);
            int result = (int) invoke(function, state, words);
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i] instanceof byte[] bytes) {
                    MemorySegment.ofArray(bytes).copyFrom(copies[i]);
                }
            }
            return result == -1 ? -state.get(JAVA_INT, ERRNO_OFFSET) : result;
        }
    }

    private static long invoke(String function, MemorySegment state, long[] words) {
        MemorySegment address =
                FUNCTIONS.computeIfAbsent(function, LINKER.defaultLookup()::findOrThrow);
        try {
            return (long)
                    CALL.invokeExact(
                            address, state, words[0], words[1], words[2], words[3], words[4],
                            words[5]);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a native call threw a checked exception", e);
        }
    }
}
