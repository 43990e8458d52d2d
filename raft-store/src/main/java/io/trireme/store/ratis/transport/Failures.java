package io.trireme.store.ratis.transport;

import io.trireme.store.Bytes;

import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.util.JavaUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.util.Map;
import java.util.function.Function;

/** What failed a call, as text: {@code TYPE: MESSAGE}. No object is deserialized. */
final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);
    private static final String SEPARATOR = ": ";

    /** Those that callers tell apart; any other arrives as an {@link IOException}. */
    private static final Map<String, Function<String, IOException>> TYPES =
            Map.of(
                    ServerNotReadyException.class.getSimpleName(),
                    ServerNotReadyException::new,
                    LearnerLagsException.class.getSimpleName(),
                    LearnerLagsException::new,
                    GroupMismatchException.class.getSimpleName(),
                    GroupMismatchException::new,
                    ReconfigurationTimeoutException.class.getSimpleName(),
                    ReconfigurationTimeoutException::new);

    private Failures() {}

    static OutgoingFrame encode(Throwable failure) {
        Throwable cause = JavaUtils.unwrapCompletionException(failure);
        LOG.atLevel(cause instanceof IOException ? Level.DEBUG : Level.WARN)
                .setCause(cause)
                .log("a peer's call failed");
        String text = cause.getClass().getSimpleName() + SEPARATOR + cause.getMessage();
        return new OutgoingFrame(Frame.FAILURE, OutgoingFrame.Body.of(Bytes.utf8(text).array()));
    }

    static IOException decode(Frame frame) {
        String text = frame.body().toUtf8();
        String[] parts = text.split(SEPARATOR, 2);
        return parts.length == 2 && TYPES.containsKey(parts[0])
                ? TYPES.get(parts[0]).apply(parts[1])
                : new IOException(text);
    }
}
