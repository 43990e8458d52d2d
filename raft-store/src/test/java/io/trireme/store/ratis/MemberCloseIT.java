package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.commons.support.ReflectionSupport.tryToReadFieldValue;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.trireme.store.Bytes;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.log.StoreLog;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

final class MemberCloseIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir private Path directory;

    /** A leader's successor makes it write to the log just when that leader stops. */
    @ParameterizedTest(name = "by Ratis itself: {0}")
    @ValueSource(booleans = {false, true})
    void closesWhileTheLogChangesItsSegment(boolean byRatis) throws Exception {
        try (var group = new TestGroup(directory, StoreLimits.DEFAULT, 1).openAll()) {
            String id = group.awaitLeader();
            RatisStore store = group.store(id);
            var division = ((RaftMember) field(store, "member")).own().get();
            store.commit(Transaction.put(Bytes.utf8("key"), Bytes.utf8("value")));
            Revision last = store.currentRevision();
            var close = new FutureTask<Void>(byRatis ? division::close : store::close, null);
            group.forget(id);

            StoreLog.of(division).closeSegment();
            Thread.ofPlatform().daemon().start(close);

            close.get(LIMIT.toSeconds(), SECONDS);
            store.close();
            assertEquals(last, group.openAll().store(id).currentRevision());
        }
    }

    @Test
    void closesIfApplyingFailsMeanwhile() throws Exception {
        try (var group = new TestGroup(directory, StoreLimits.DEFAULT, 1).openAll()) {
            String id = group.awaitLeader();
            RatisStore store = group.store(id);
            store.commit(Transaction.put(Bytes.utf8("key"), Bytes.utf8("value")));
            var member = (RaftMember) field(store, "member");
            var division = member.own().get();
            Object updater =
                    ((Supplier<?>) field(field(division, "state"), "stateMachineUpdater")).get();
            var close = new FutureTask<Void>(member::close, null);
            group.forget(id);

            // The fault's callback holds the apply thread until the close waits for that thread.
            var failing = new CountDownLatch(1);
            var release = new CompletableFuture<Void>();
            var _ =
                    ((ServingState) field(store, "serving"))
                            .fault()
                            .thenRun(failing::countDown)
                            .thenRun(release::join);
            try {
                proposeUnreadableEntry(division);
                assertTrue(failing.await(LIMIT.toSeconds(), SECONDS));
                Thread.ofPlatform().daemon().start(close);
                var stopIndex = (AtomicReference<?>) field(updater, "stopIndex");
                await().atMost(LIMIT).until(() -> stopIndex.get() != null);
            } finally {
                release.complete(null);
            }

            close.get(LIMIT.toSeconds(), SECONDS);
            store.close();
        }
    }

    private static void proposeUnreadableEntry(RaftServer.Division division) throws IOException {
        var request =
                RaftClientRequest.newBuilder()
                        .setClientId(ClientId.randomId())
                        .setServerId(division.getId())
                        .setGroupId(division.getMemberId().getGroupId())
                        .setMessage(Message.valueOf("unreadable"))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        var _ = division.getRaftServer().submitClientRequestAsync(request);
    }

    private static Object field(Object target, String name) throws Exception {
        return field(target.getClass(), name, target);
    }

    private static Object field(Class<?> type, String name, Object target) throws Exception {
        return tryToReadFieldValue(type.getDeclaredField(name), target).get();
    }

    @Test
    void aMemberThatRatisStopsByItselfHasAFault(@TempDir Path directory) throws Exception {
        try (var lone = new TestGroup(directory, StoreLimits.DEFAULT, 1).openAll()) {
            String id = lone.awaitLeader();

            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().matches(id + "@.*-StateMachineUpdater"))
                    .forEach(Thread::interrupt);

            assertEquals(
                    "Ratis stopped the member; see the log above",
                    lone.store(id).fault().get(1, TimeUnit.MINUTES).getMessage());
        }
    }
}
