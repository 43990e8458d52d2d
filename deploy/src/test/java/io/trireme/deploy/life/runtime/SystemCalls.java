package io.trireme.deploy.life.runtime;

import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;

/** The replacements for clocks, random bytes and the process's surroundings. */
public final class SystemCalls {
    private static final String SYSTEM = "java.lang.System";

    private SystemCalls() {}

    @Replaces(SYSTEM)
    public static long nanoTime() {
        return Scheduler.isInside() ? Scheduler.current().nanos() : System.nanoTime();
    }

    @Replaces("java.time.Instant")
    public static Instant now() {
        return Scheduler.current().now().plus(SimulatedProcess.current().hardware().clockOffset());
    }

    @Replaces(SYSTEM)
    public static long currentTimeMillis() {
        return now().toEpochMilli();
    }

    @Replaces("java.time.InstantSource")
    public static InstantSource system() {
        return SystemCalls::now;
    }

    @Replaces("io.trireme.common.loop.BackgroundLoop")
    public static long cpuNanos() {
        return 0;
    }

    @Replaces("java.util.UUID")
    public static UUID randomUUID() {
        return new UUID(
                Scheduler.current().random().nextLong(), Scheduler.current().random().nextLong());
    }

    @Replaces("java.security.SecureRandom")
    public static void nextBytes(SecureRandom source, byte[] bytes) {
        Scheduler.current().random().nextBytes(bytes);
    }

    @Replaces("java.security.SecureRandom")
    public static long nextLong(SecureRandom source) {
        return Scheduler.current().random().nextLong();
    }

    @Replaces(SYSTEM)
    public static String getProperty(String key) {
        return getProperty(key, null);
    }

    @Replaces(SYSTEM)
    public static String getProperty(String key, String preset) {
        String real = System.getProperty(key, preset);
        return Scheduler.isInside()
                ? SimulatedProcess.current().properties().getOrDefault(key, real)
                : real;
    }

    @Replaces("java.lang.ProcessBuilder")
    @SuppressWarnings("DoNotCallSuggester") // Only rewritten code calls it.
    public static Process start(ProcessBuilder builder) {
        throw new AssertionError("simulated code must not run " + builder.command());
    }
}
