package io.trireme.store.ratis.reflect;

import org.apache.ratis.server.RaftConfiguration;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * The private fields and methods of Ratis that the store uses. All are resolved together when a
 * member opens its log, so a Ratis that lacks one fails the start.
 */
@SuppressWarnings("ImmutableEnumChecker") // a Field or Method does not change once it is accessible
public enum PrivateMember {
    SERVER_STATE(field("impl.RaftServerImpl", "state")),
    GET_ROLE(method("impl.RaftServerImpl", "getRole")),
    CHANGE_TO_CANDIDATE(method("impl.RaftServerImpl", "changeToCandidate", boolean.class)),
    UPDATE_COMMIT(method("impl.RaftServerImpl", "submitUpdateCommitEvent")),
    LOG_SUPPLIER(field("impl.ServerState", "log")),
    SET_MEMBERS(method("impl.ServerState", "setRaftConf", RaftConfiguration.class)),
    UPDATER_SUPPLIER(field("impl.ServerState", "stateMachineUpdater")),
    STOP_INDEX(field("impl.StateMachineUpdater", "stopIndex")),
    TRANSITION_TIME(field("impl.RoleInfo", "transitionTime")),
    CATCH_UP(method("impl.FollowerInfoImpl", "catchUp"));

    final AccessibleObject member;

    PrivateMember(AccessibleObject member) {
        member.setAccessible(true);
        this.member = member;
    }

    public Object get(Object owner) {
        try {
            return ((Field) member).get(owner);
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }

    public void set(Object owner, Object value) {
        try {
            ((Field) member).set(owner, value);
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }

    public Object call(Object owner, Object... arguments) {
        try {
            return ((Method) member).invoke(owner, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Ratis failed in " + member, e.getCause());
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }

    private static Field field(String type, String name) {
        try {
            return load(type).getDeclaredField(name);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static Method method(String type, String name, Class<?>... parameters) {
        try {
            return load(type).getDeclaredMethod(name, parameters);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static Class<?> load(String type) throws ClassNotFoundException {
        return Class.forName("org.apache.ratis.server." + type);
    }

    private static LinkageError unsupported(ReflectiveOperationException cause) {
        return new LinkageError("unsupported Ratis version on the class path: " + cause, cause);
    }
}
