package io.trireme.store.ratis.leader;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.trireme.store.StoreException;
import io.trireme.store.ratis.config.StoreTimeouts;

import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Member {@code b} reads; {@code a} leads until it is told otherwise. */
final class ReadIndexTest {
    private static final List<Set<String>> VOTERS = List.of(Set.of("a", "b", "c"));
    private static final StoreTimeouts TIMEOUTS =
            new StoreTimeouts(
                    Duration.ofMillis(100),
                    Duration.ofMillis(150),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(20),
                    Duration.ofSeconds(1));

    private final LeaderSignal signal = new LeaderSignal();
    private final Group group = new Group();
    private final ReadIndex index = new ReadIndex(group, signal, TIMEOUTS);
    private final ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();

    private record Asked(String member, CompletableFuture<ReadIndexResponse> answer) {}

    private static final class Group implements Standings {
        private final List<Asked> asked = new CopyOnWriteArrayList<>();
        private volatile Optional<String> leader = Optional.of("a");
        private volatile long term = 1;
        private volatile boolean stopping;

        /** What is answered at once; else the test answers. */
        private volatile Optional<ReadIndexResponse> answer = Optional.empty();

        @Override
        public String self() {
            return "b";
        }

        @Override
        public Optional<RaftPeerId> leader() throws IOException {
            if (stopping) {
                throw new IOException("closed");
            }
            return leader.map(RaftPeerId::valueOf);
        }

        @Override
        public ReadIndexResponse own() {
            return new ReadIndexResponse(term, false, 0, VOTERS);
        }

        @Override
        public CompletableFuture<ReadIndexResponse> ask(String member) {
            var question = new Asked(member, new CompletableFuture<>());
            asked.add(question);
            answer.ifPresent(question.answer()::complete);
            return question.answer();
        }

        Asked awaitAsked(int count) {
            await().until(() -> asked.size() >= count);
            return asked.get(count - 1);
        }
    }

    private static ReadIndexResponse leading(long term, long applied) {
        return new ReadIndexResponse(term, true, applied, VOTERS);
    }

    private Future<Long> read() {
        return readers.submit(index::find);
    }

    @AfterEach
    void end() {
        readers.shutdownNow();
    }

    private List<String> asked() {
        return group.asked.stream().map(Asked::member).toList();
    }

    @Test
    void whoseAnswersWereEnoughIsAskedAlone() throws Exception {
        group.answer = Optional.of(leading(1, 7));
        assertEquals(7, index.find());
        group.asked.clear();
        assertEquals(7, index.find());
        assertEquals(List.of("a"), asked());
    }

    @Test
    void aMemberThatIsDownIsConnectedToAnewOnlyWhenItIsNeeded() throws Exception {
        Future<Long> read = read();
        group.awaitAsked(2);
        group.asked.get(1).answer().completeExceptionally(new IOException("refused"));
        group.asked.get(0).answer().complete(leading(1, 7));
        assertEquals(7, read.get(60, SECONDS));
        assertEquals(List.of("a", "c"), asked());

        read = read();
        group.awaitAsked(3).answer().completeExceptionally(new IOException("refused"));
        group.awaitAsked(4).answer().complete(leading(1, 8));
        assertEquals(8, read.get(60, SECONDS));
    }

    @Test
    void aReadIsNotAnsweredByWhatWasAskedBeforeItBegan() throws Exception {
        Future<Long> first = read();
        Asked early = group.awaitAsked(1);
        var begun = new CountDownLatch(5);
        List<Future<Long>> later = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            later.add(
                    readers.submit(() -> {
                        begun.countDown();
                        return index.find();
                    }));
        }
        begun.await();
        group.answer = Optional.of(leading(1, 9));
        early.answer().complete(leading(1, 7));
        assertEquals(7, first.get(60, SECONDS));
        for (Future<Long> read : later) {
            assertEquals(9, read.get(60, SECONDS));
        }
    }

    @Test
    void anotherLeaderIsAskedWhenTheFirstDoesNotAnswer() throws Exception {
        Future<Long> read = read();
        group.awaitAsked(1);
        group.term = 2;
        group.leader = Optional.of("c");
        group.awaitAsked(4);
        // The old leader's late answer counts for nothing.
        group.asked.getFirst().answer().complete(leading(1, 7));
        group.asked.getLast().answer().complete(leading(2, 8));
        assertEquals(8, read.get(60, SECONDS));
    }

    @Test
    void withoutALeaderAReadIsUnavailable() {
        group.leader = Optional.empty();
        assertThrows(StoreException.Unavailable.class, index::find);
    }

    @Test
    void aMemberThatStopsReadsNothing() {
        group.stopping = true;
        assertThrows(StoreException.Unavailable.class, index::find);
    }
}
