package io.trireme.store.ratis.transport;

import io.trireme.store.core.Invariant;

import java.io.IOException;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Who answers the calls of one connection. Only that connection's thread uses it. */
public final class Routes {
    private final Map<Integer, Handler<Frame, OutgoingFrame>> handlers = new HashMap<>();
    private final Runnable onEnd;

    /**
     * @param onEnd is run when the connection has ended, unless this member closes
     */
    public Routes(Runnable onEnd) {
        this.onEnd = onEnd;
    }

    /** Answers a call. It may block; what it throws or fails with is told to the caller. */
    public interface Handler<Q, A> {
        CompletableFuture<A> answer(Q request) throws IOException;
    }

    public <Q, A> Routes add(Call<Q, A> call, Handler<Q, A> handler) {
        Invariant.check(!handlers.containsKey(call.kind()), "each call has a kind of its own");
        handlers.put(
                call.kind(),
                frame ->
                        handler.answer(call.request().decode(frame))
                                .thenApply(reply -> call.reply().encode(Frame.REPLY, reply)));
        return this;
    }

    /** Never fails: a failure is an answer too. */
    CompletableFuture<OutgoingFrame> answer(Frame request) {
        try {
            Handler<Frame, OutgoingFrame> handler = handlers.get(request.kind());
            if (handler == null) {
                throw new ProtocolException(Call.unknown(request.kind()));
            }
            return handler.answer(request).exceptionally(Failures::encode);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.completedFuture(Failures.encode(e));
        }
    }

    void ended() {
        onEnd.run();
    }
}
