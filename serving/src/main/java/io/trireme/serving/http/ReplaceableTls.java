package io.trireme.serving.http;

import io.netty.util.ReferenceCountUtil;

import java.util.Optional;
import java.util.function.Supplier;

/** The TLS settings of a listener whose certificate is replaced from time to time. */
final class ReplaceableTls implements Supplier<Optional<ServerTls>> {
    private volatile ServerTls current;

    /** Kept until the next replacement, since an event loop may be about to use it. */
    private Optional<ServerTls> previous = Optional.empty();

    ReplaceableTls(ServerTls first) {
        this.current = first;
    }

    @Override
    public Optional<ServerTls> get() {
        return Optional.of(current);
    }

    /** Established connections hold references of their own to the native context. */
    synchronized void replace(ServerTls next) {
        previous.ifPresent(retired -> ReferenceCountUtil.release(retired.context()));
        previous = Optional.of(current);
        current = next;
    }
}
