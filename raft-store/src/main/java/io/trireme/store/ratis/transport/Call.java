package io.trireme.store.ratis.transport;

import java.io.IOException;
import java.util.function.Function;

/**
 * Something that one member can ask of another.
 *
 * @param kind tells it from other calls on the wire, 1 to 254; never given to another
 */
public record Call<Q, A>(int kind, Codec<Q> request, Codec<A> reply) {
    public Call {
        if (kind <= Frame.REPLY || kind >= Frame.FAILURE) {
            throw new IllegalArgumentException("kind " + kind);
        }
    }

    /** The error for a call that this build lacks. The connection stays open. */
    static String unknown(int kind) {
        return "this version knows no call of kind " + kind;
    }

    /** Between a message and its bytes. */
    public record Codec<T>(Function<T, OutgoingFrame.Body> encoder, Decoder<T> decoder) {
        static <T> Codec<T> of(Function<T, byte[]> encoder, Decoder<T> decoder) {
            return new Codec<>(encoder.andThen(OutgoingFrame.Body::of), decoder);
        }

        /** For what is sent as a {@code T}. */
        public <U> Codec<U> map(Function<U, T> to, Function<T, U> from) {
            return new Codec<>(to.andThen(encoder), bytes -> from.apply(decoder.decode(bytes)));
        }

        OutgoingFrame encode(int kind, T message) {
            return new OutgoingFrame(kind, encoder.apply(message));
        }

        T decode(Frame frame) throws IOException {
            try {
                return decoder.decode(frame.body().array());
            } catch (RuntimeException e) {
                // Ratis' converters and our records reject values with many kinds of exceptions.
                throw new IOException("a peer sent a malformed message: " + e.getMessage(), e);
            }
        }
    }

    /** Reads a message; the bytes are its own from then on. */
    public interface Decoder<T> {
        T decode(byte[] bytes) throws IOException;
    }
}
