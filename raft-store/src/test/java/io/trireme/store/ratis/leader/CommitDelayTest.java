package io.trireme.store.ratis.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.locks.ReentrantLock;

@Timeout(30)
class CommitDelayTest {
    private final ReentrantLock lock = new ReentrantLock();
    private int waiting;
    private final CommitDelay delay = new CommitDelay(lock, () -> waiting, HOURS.toNanos(1));

    private int awaitAfter(int answered, long tookNanos) {
        lock.lock();
        try {
            delay.await(answered, answered, tookNanos);
            return waiting;
        } finally {
            lock.unlock();
        }
    }

    private void join() {
        lock.lock();
        try {
            waiting++;
            delay.joined();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void theNextGroupGoesWhenAllWhoWereAnsweredAreBack() {
        join();
        lock.lock(); // The others come when this thread waits.
        try {
            Thread.ofVirtual()
                    .start(() -> {
                        join();
                        join();
                    });
            assertEquals(3, awaitAfter(2, HOURS.toNanos(4)));
        } finally {
            lock.unlock();
        }
    }

    @Test
    void whoWasAnsweredAloneIsNotWaitedFor() {
        assertEquals(0, awaitAfter(1, HOURS.toNanos(4)));
    }

    @Test
    void whoDoesNotComeBackHoldsUpTheOthersForAnEighthOfTheTimeThatTheLastTook() {
        long begun = System.nanoTime();
        assertEquals(0, awaitAfter(2, MILLISECONDS.toNanos(80)));
        assertTrue(System.nanoTime() - begun >= MILLISECONDS.toNanos(10));
    }

    @Test
    void theLimitGrowsWithTheWritersUpToTwoRoundsOrATenthOfASecond() {
        var bounded = new CommitDelay(lock, () -> 0);

        assertEquals(500, bounded.limitNanos(2, 4_000));
        assertEquals(1_000, bounded.limitNanos(3, 4_000));
        assertEquals(8_000, bounded.limitNanos(500, 4_000));
        assertEquals(MILLISECONDS.toNanos(20), bounded.limitNanos(2, HOURS.toNanos(1)));
        assertEquals(MILLISECONDS.toNanos(60), bounded.limitNanos(30, HOURS.toNanos(1)));
        assertEquals(MILLISECONDS.toNanos(100), bounded.limitNanos(500, HOURS.toNanos(1)));
    }

    @Test
    void aLeaseRenewalBesideLargeBatchesIsNotExpectedBack() {
        assertEquals(2, CommitDelay.expectedBack(30, 1, 20));
        assertEquals(3, CommitDelay.expectedBack(1, 1, 2));
    }

    @Test
    void oneProposalOfManyWritesIsWaitedFor() {
        lock.lock();
        try {
            Thread.ofVirtual().start(this::join);
            delay.await(1, 20, HOURS.toNanos(4));
            assertEquals(1, waiting);
        } finally {
            lock.unlock();
        }
    }
}
