package io.trireme.deploy.life.raft;

import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.store.ratis.leader.OwnDivision;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The replacements for the store's calls that create Ratis' server, or reach into it. */
public final class RatisCalls {
    private static final String STORE = "io.trireme.store.ratis.";

    private RatisCalls() {}

    @Replaces("org.apache.ratis.server.RaftServer$Builder")
    public static RaftServer build(RaftServer.Builder builder) {
        return new ModelServer(
                        Reflection.read(builder, "parameters", Parameters.class),
                        Reflection.read(
                                        builder,
                                        "stateMachineRegistry",
                                        StateMachine.Registry.class)
                                .apply(null),
                        Optional.ofNullable(Reflection.read(builder, "group", RaftGroup.class)))
                .proxy;
    }

    @Replaces(STORE + "rpc.SnapshotReceiver")
    public static InstallSnapshotReplyProto receive(
            Object receiver, InstallSnapshotRequestProto whole) throws IOException {
        return Reflection.read(
                        Reflection.read(receiver, "target", Object.class),
                        "server",
                        RaftServer.class)
                .installSnapshot(whole);
    }

    @Replaces(STORE + "leader.ServerShutdown")
    public static void close(OwnDivision own) throws IOException {
        own.server().close();
    }

    @Replaces(STORE + "Erasure")
    public static void run(Object erasure) {
        Reflection.read(erasure, "logEntry", Runnable.class).run();
    }

    @Replaces({STORE + "log.LogInstallation#install", STORE + "monitor.HealthMonitor#start"})
    public static void skip(Object first, Object second, Object third) {}

    /** The model's log has no closed segments. */
    @Replaces(STORE + "LogRetention#purge")
    public static void skip(Object retention, Object division, long firstNeeded) {}

    @Replaces(STORE + "rpc.LearnerTimer#end")
    public static void skip(Object first, Object second) {}

    @Replaces(STORE + "statemachine.BackgroundWork#applied")
    public static void skip(Object receiver) {}

    @Replaces(STORE + "statemachine.BackgroundWork")
    public static void rest(long nanos) {}

    /** The state machine's background tasks never block, so they do not overlap. */
    @Replaces("java.util.concurrent.Executors")
    public static ExecutorService newSingleThreadExecutor(ThreadFactory threads) {
        return Executors.newVirtualThreadPerTaskExecutor();
    }

    @Replaces("org.apache.ratis.util.IOUtils")
    public static <T> T getFromFuture(
            CompletableFuture<T> future, Supplier<Object> name, TimeDuration timeout)
            throws IOException {
        try {
            Scheduler.current()
                    .await(Duration.ofNanos(timeout.toLong(TimeUnit.NANOSECONDS)), future::isDone);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return IOUtils.getFromFuture(future, name, TimeDuration.ZERO);
    }
}
