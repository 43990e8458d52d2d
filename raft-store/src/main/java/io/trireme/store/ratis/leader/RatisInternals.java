package io.trireme.store.ratis.leader;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * What Ratis 3.3.0 can do and does not offer, called by reflection. Callers hold the division's
 * monitor, under which Ratis does both.
 */
public final class RatisInternals {
    private static final Method CATCH_UP = find("FollowerInfoImpl", "catchUp");
    private static final Method STAND = find("RaftServerImpl", "changeToCandidate", boolean.class);

    private RatisInternals() {}

    /** Has a leader take a follower for a member like any other, and no newcomer. */
    public static void markCaughtUp(FollowerInfo follower) {
        call(CATCH_UP, follower);
    }

    /** Has a follower do what it would at its election timeout: ask for pre-votes, then stand. */
    static void timeOut(RaftServer.Division follower) {
        call(STAND, follower, /* without pre-vote */ false);
    }

    private static void call(Method method, Object target, Object... arguments) {
        try {
            method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Ratis refuses " + method.getName(), e.getCause());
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
            throw new LinkageError("this is not the Ratis that the store was written for", e);
        }
    }
}
