package io.trireme.store.ratis;

import io.trireme.store.LeaseId;
import io.trireme.store.auth.Auth;
import io.trireme.store.auth.AuthState;
import io.trireme.store.auth.Caller;
import io.trireme.store.auth.GuardedWrites;
import io.trireme.store.core.CallerWrites;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.ratis.rows.AuthCache;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Users and roles of a replicated store, as a member offers them.
 *
 * @param awaitLinearizable after it returns, the rows hold all that was acknowledged before
 * @param proposer has a command applied
 */
record ReplicatedAuth(
        AuthCache cache,
        Runnable awaitLinearizable,
        Function<Command, CommandOutcome> proposer,
        Supplier<LeaseId> freshLease)
        implements Auth {

    @Override
    public AuthState state() {
        return cache.state();
    }

    @Override
    public AuthState current() {
        awaitLinearizable.run();
        return cache.state();
    }

    @Override
    public GuardedWrites as(Caller caller) {
        return new CallerWrites(caller, proposer, freshLease);
    }
}
