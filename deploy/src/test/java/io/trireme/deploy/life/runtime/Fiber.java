package io.trireme.deploy.life.runtime;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A thread that runs only while the {@link Scheduler} has chosen it. */
final class Fiber {
    final SimulatedProcess process;
    final Thread thread;
    BooleanSupplier condition = () -> true;
    long deadline;
    boolean started;
    boolean ended;
    boolean interrupted;

    Fiber(SimulatedProcess process, Consumer<Fiber> body) {
        this.process = process;
        this.thread = Thread.ofVirtual().name(process.name()).unstarted(() -> body.accept(this));
    }
}
