package io.trireme.node.kubelet.volume;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.api.text.GoText;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Calls of the C library's system call wrappers. On 64-bit Linux, integers and pointers are passed
 * in the same registers, so one method handle serves all of them and is generated only once.
 */
@SuppressWarnings("restricted") // The launcher enables native access.
final class Libc {
    private static final int ARGUMENTS = 5;
    private static final Linker LINKER = Linker.nativeLinker();
    private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();
    private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO_OFFSET =
            CALL_STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    private static final MethodHandle CALL =
            LINKER.downcallHandle(
                    FunctionDescriptor.of(
                            JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                    Linker.Option.captureCallState("errno"));

    private Libc() {}

    /**
     * Calls a function that returns -1 and sets errno when it fails.
     *
     * @param subject the file that an error message names
     * @param arguments each an Integer, a MemorySegment, or a FileName to pass as a C string
     */
    static int call(String function, Object subject, Object... arguments)
            throws SystemCallException {
        try (var arena = Arena.ofConfined()) {
            long[] words = new long[ARGUMENTS];
            for (int i = 0; i < arguments.length; i++) {
                words[i] = word(arguments[i], arena);
            }
            MemorySegment state = arena.allocate(CALL_STATE);
            while (true) {
                int result = (int) invoke(function, state, words);
                int errno = state.get(JAVA_INT, ERRNO_OFFSET);
                if (result != -1) {
                    return result;
                }
                // Linux releases the descriptor even when close is interrupted.
                if (errno != SystemCallException.EINTR || function.equals("close")) {
                    throw new SystemCallException(
                            function + " " + subject + ": " + describe(errno, state), errno);
                }
            }
        }
    }

    private static long word(Object argument, Arena arena) throws SystemCallException {
        return switch (argument) {
            case Integer number -> number;
            case MemorySegment memory -> memory.address();
            case FileName name when name.octets().indexOf(0) >= 0 ->
                    throw new SystemCallException(
                            "path " + GoText.quoted(name.toString()) + " contains a NUL byte",
                            SystemCallException.EINVAL);
            case FileName name -> arena.allocateFrom(name.octets(), ISO_8859_1).address();
            default -> throw new IllegalArgumentException("argument of " + argument.getClass());
        };
    }

    private static String describe(int errno, MemorySegment state) {
        long text = invoke("strerror", state, new long[] {errno, 0, 0, 0, 0});
        return MemorySegment.ofAddress(text)
                .reinterpret(Integer.MAX_VALUE)
                .getString(0)
                .toLowerCase(Locale.ROOT);
    }

    private static long invoke(String function, MemorySegment state, long[] words) {
        MemorySegment address =
                FUNCTIONS.computeIfAbsent(function, LINKER.defaultLookup()::findOrThrow);
        try {
            return (long)
                    CALL.invokeExact(
                            address, state, words[0], words[1], words[2], words[3], words[4]);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a native call threw a checked exception", e);
        }
    }
}
