package io.trireme.store.ratis.reflect;

import org.apache.ratis.server.raftlog.segmented.LogSegment;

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
    PAUSE_MONITOR(field("impl.RaftServerProxy", "pauseMonitor")),
    SERVER_STATE(field("impl.RaftServerImpl", "state")),
    GET_ROLE(method("impl.RaftServerImpl", "getRole")),
    CHANGE_TO_CANDIDATE(method("impl.RaftServerImpl", "changeToCandidate", boolean.class)),
    LOG_SUPPLIER(field("impl.ServerState", "log")),
    UPDATER_SUPPLIER(field("impl.ServerState", "stateMachineUpdater")),
    UPDATER_STATE(field("impl.StateMachineUpdater", "state")),
    STOP_INDEX(field("impl.StateMachineUpdater", "stopIndex")),
    TRANSITION_TIME(field("impl.RoleInfo", "transitionTime")),
    GET_FOLLOWER_STATE(method("impl.RoleInfo", "getFollowerState")),
    CATCH_UP(method("impl.FollowerInfoImpl", "catchUp")),
    LOG_STORAGE(field("raftlog.segmented.SegmentedRaftLog", "storage")),
    LOG_CACHE(field("raftlog.segmented.SegmentedRaftLog", "cache")),
    CACHE_EVICTION(field("raftlog.segmented.SegmentedRaftLog", "cacheEviction")),
    LOG_WORKER(field("raftlog.segmented.SegmentedRaftLog", "fileLogWorker")),
    PURGE(method("raftlog.segmented.SegmentedRaftLog", "purgeImpl", long.class)),
    FLUSH_INDEX(field("raftlog.segmented.SegmentedRaftLogWorker", "flushIndex")),
    WORKER_METRICS(field("raftlog.segmented.SegmentedRaftLogWorker", "raftLogMetrics")),
    SEGMENT_STREAM(field("raftlog.segmented.SegmentedRaftLogWorker", "out")),
    STREAM_CHECKSUM(field("raftlog.segmented.SegmentedRaftLogOutputStream", "checksum")),
    CLOSE_SEGMENT(
            method(
                    "raftlog.segmented.SegmentedRaftLogWorker",
                    "closeLogSegment",
                    LogSegment.class)),
    GET_OPEN_SEGMENT(method("raftlog.segmented.SegmentedRaftLogCache", "getOpenSegment")),
    ROLL_OPEN_SEGMENT(
            method("raftlog.segmented.SegmentedRaftLogCache", "rollOpenSegment", boolean.class)),
    HAS_ENTRIES(method("raftlog.segmented.LogSegment", "hasEntries"));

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

    static Class<?> load(String type) throws ClassNotFoundException {
        return Class.forName("org.apache.ratis.server." + type);
    }

    private static LinkageError unsupported(ReflectiveOperationException cause) {
        return new LinkageError("unsupported Ratis version on the class path: " + cause, cause);
    }
}
