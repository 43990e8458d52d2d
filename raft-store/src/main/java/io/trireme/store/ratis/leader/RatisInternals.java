package io.trireme.store.ratis.leader;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.Timestamp;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What Ratis 3.3.0 can do and does not offer, called by reflection. Callers hold the division's
 * monitor, under which Ratis does the same.
 */
public final class RatisInternals {
    private static final Method CATCH_UP = find("FollowerInfoImpl", "catchUp");
    private static final Method STAND = find("RaftServerImpl", "changeToCandidate", boolean.class);

    private static final Method ROLE = find("RaftServerImpl", "getRole");
    private static final Field ROLE_SINCE = findField("RoleInfo", "transitionTime");

    /** Longer than any process runs, and within the range of {@link System#nanoTime}. */
    private static final Duration FAR_AHEAD = Duration.ofDays(100 * 365);

    private RatisInternals() {}

    /**
     * Turns off Ratis' quorum check for the rest of a leader's term. That check takes a pause of
     * the leader's own process for silence of its followers. Ratis skips it for a leader that has
     * only just been elected, so this dates the election ahead; the next change of role resets the
     * date.
     */
    public static void disableQuorumCheck(RaftServer.Division leader) {
        try {
            @SuppressWarnings("unchecked")
            var since = (AtomicReference<Timestamp>) ROLE_SINCE.get(call(ROLE, leader));
            since.set(Timestamp.currentTime().addTimeMs(FAR_AHEAD.toMillis()));
        } catch (IllegalAccessException e) {
            throw new LinkageError("Ratis hides " + ROLE_SINCE.getName(), e);
        }
    }

    /** Has a leader take a follower for a member like any other, and no newcomer. */
    public static void markCaughtUp(FollowerInfo follower) {
        call(CATCH_UP, follower);
    }

    /** Has a follower do what it would at its election timeout: ask for pre-votes, then stand. */
    static void timeOut(RaftServer.Division follower) {
        call(STAND, follower, /* without pre-vote */ false);
    }

    private static Object call(Method method, Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Ratis call failed: " + method.getName(), e.getCause());
        } catch (IllegalAccessException e) {
            throw new LinkageError("Ratis hides " + method.getName(), e);
        }
    }

    private static Method find(String type, String name, Class<?>... parameters) {
        try {
            Method method =
                    Class.forName("org.apache.ratis.server.impl." + type)
                            .getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("unsupported Ratis version on the class path", e);
        }
    }

    private static Field findField(String type, String name) {
        try {
            Field field =
                    Class.forName("org.apache.ratis.server.impl." + type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("unsupported Ratis version on the class path", e);
        }
    }
}
