package io.trireme.apiserver;

import java.time.Duration;

/** The time until a request's deadline. Any thread may ask. */
@FunctionalInterface
public interface TimeLeft {
    /** Bound while a request is handled. */
    ScopedValue<TimeLeft> CURRENT = ScopedValue.newInstance();

    TimeLeft UNLIMITED = limit -> limit;

    /** The smaller of a limit and the time left, which is rounded up to whole seconds. */
    Duration cap(Duration limit);

    /** That of this thread's request, if it has one. */
    static TimeLeft current() {
        return CURRENT.orElse(UNLIMITED);
    }
}
