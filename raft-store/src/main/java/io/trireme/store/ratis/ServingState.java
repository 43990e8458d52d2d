package io.trireme.store.ratis;

import io.trireme.store.StoreException;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.MemberRemovedException;
import io.trireme.store.ratis.files.StartFailure;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Whether a member serves: until it meets a fault or is closed, and never again. */
final class ServingState {
    private static final Logger LOG = LoggerFactory.getLogger(ServingState.class);

    private final String member;
    private final DataDisk disk;
    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();
    private volatile boolean closed;

    /**
     * @param disk is blamed for what a full one breaks
     */
    ServingState(String member, DataDisk disk) {
        this.member = member;
        this.disk = disk;
    }

    /**
     * The member serves no more.
     *
     * @return whether this is the first fault, which is the one that is told
     */
    boolean fail(Throwable cause) {
        Throwable why = disk.findFull(cause).<Throwable>map(full -> full).orElse(cause);
        if (!fault.complete(why)) {
            return false;
        }
        if (why instanceof MemberRemovedException) {
            LOG.atWarn()
                    .addKeyValue("member", member)
                    .log("member was removed from the cluster; stopping");
        } else {
            LOG.atError().addKeyValue("member", member).setCause(why).log("store fault");
        }
        return true;
    }

    /** Completes with the first fault; never otherwise. */
    CompletableFuture<Throwable> fault() {
        return fault.copy();
    }

    /** The first fault, for an operator. */
    Optional<String> findSentence() {
        return Optional.ofNullable(fault.getNow(null)).map(StartFailure::sentence);
    }

    /**
     * @throws StoreException.Unavailable if the member does not serve any more
     */
    void require() {
        Optional<Throwable> cause = Optional.ofNullable(fault.getNow(null));
        if (cause.isPresent()) {
            throw new StoreException.Unavailable(
                    "this member stopped serving after a fault", cause.get());
        }
        if (closed) {
            throw new StoreException.Unavailable("this member is stopped");
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
    }
}
