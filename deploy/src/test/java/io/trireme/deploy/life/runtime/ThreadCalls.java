package io.trireme.deploy.life.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The replacements for starting, joining and interrupting threads. */
public final class ThreadCalls {
    private static final String THREAD = "java.lang.Thread";
    private static final String BUILDER = THREAD + "$Builder";

    private ThreadCalls() {}

    @Replaces({BUILDER, BUILDER + "$OfPlatform", BUILDER + "$OfVirtual"})
    public static Thread unstarted(Thread.Builder builder, Runnable task) {
        return Scheduler.current().create(SimulatedProcess.current(), task::run).thread;
    }

    @Replaces({BUILDER, BUILDER + "$OfPlatform", BUILDER + "$OfVirtual"})
    public static Thread start(Thread.Builder builder, Runnable task) {
        Thread thread = unstarted(builder, task);
        start(thread);
        return thread;
    }

    @Replaces(THREAD)
    public static void start(Thread thread) {
        Scheduler.current().start(fiber(thread));
    }

    @Replaces(THREAD)
    public static void sleep(Duration length) throws InterruptedException {
        Scheduler.current().await(Scheduler.current().late(length.toNanos()), () -> false);
    }

    @Replaces(THREAD)
    public static void sleep(long millis) throws InterruptedException {
        sleep(Duration.ofMillis(millis));
    }

    @Replaces("java.util.concurrent.TimeUnit")
    public static void sleep(TimeUnit unit, long length) throws InterruptedException {
        sleep(Duration.ofNanos(unit.toNanos(length)));
    }

    @Replaces(THREAD)
    public static boolean join(Thread thread, Duration limit) throws InterruptedException {
        return Scheduler.current().await(limit, () -> !isAlive(thread));
    }

    @Replaces(THREAD)
    public static void join(Thread thread) throws InterruptedException {
        join(thread, Scheduler.FOREVER);
    }

    @Replaces(THREAD)
    public static boolean isAlive(Thread thread) {
        return fiber(thread).started && !fiber(thread).ended;
    }

    @Replaces(THREAD)
    public static void interrupt(Thread thread) {
        fiber(thread).interrupted = true;
    }

    @Replaces(THREAD)
    public static boolean isInterrupted(Thread thread) {
        return fiber(thread).interrupted;
    }

    @Replaces(THREAD)
    public static boolean interrupted() {
        Fiber self = Scheduler.current().running();
        boolean was = self.interrupted;
        self.interrupted = false;
        return was;
    }

    @Replaces("java.util.concurrent.Executors")
    public static ExecutorService newVirtualThreadPerTaskExecutor() {
        return new ThreadPerTask();
    }

    @Replaces("java.util.concurrent.Executors")
    public static ExecutorService newThreadPerTaskExecutor(ThreadFactory factory) {
        return new ThreadPerTask();
    }

    @Replaces(THREAD)
    public static Thread startVirtualThread(Runnable task) {
        return start(Thread.ofVirtual(), task);
    }

    private static Fiber fiber(Thread thread) {
        return Scheduler.current().fiberOf(thread);
    }

    private static final class ThreadPerTask extends AbstractExecutorService {
        private final List<Thread> threads = new ArrayList<>();
        private boolean shutDown;

        @Override
        public void execute(Runnable task) {
            threads.add(start(Thread.ofVirtual(), task));
        }

        @Override
        public <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks)
                throws InterruptedException {
            List<Future<T>> results = tasks.stream().<Future<T>>map(this::submit).toList();
            Scheduler.current()
                    .await(Scheduler.FOREVER, () -> results.stream().allMatch(Future::isDone));
            return results;
        }

        @Override
        public void shutdown() {
            shutDown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown();
            threads.forEach(ThreadCalls::interrupt);
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return shutDown;
        }

        @Override
        public boolean isTerminated() {
            return shutDown && threads.stream().noneMatch(ThreadCalls::isAlive);
        }

        @Override
        public boolean awaitTermination(long limit, TimeUnit unit) throws InterruptedException {
            return LockCalls.waitFor(limit, unit, this::isTerminated);
        }
    }
}
