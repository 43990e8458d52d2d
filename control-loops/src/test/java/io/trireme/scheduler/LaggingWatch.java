package io.trireme.scheduler;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Semaphore;

/** A transport whose watches of one resource deliver nothing while the gate is held. */
public final class LaggingWatch implements ApiTransport {
    public final Semaphore gate = new Semaphore(1);
    private final ApiTransport next;
    private final String resource;

    public LaggingWatch(ApiTransport next, String resource) {
        this.resource = resource;
        this.next = next;
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return next.call(call);
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        ApiStream stream = next.stream(call);
        return call.pathAndQuery().contains("/" + resource + "?")
                ? new Gated(stream, gate)
                : stream;
    }

    @Override
    public void close() {
        next.close();
    }

    private record Gated(ApiStream stream, Semaphore gate) implements ApiStream {
        @Override
        public int status() {
            return stream.status();
        }

        @Override
        public SortedMap<String, String> headers() {
            return stream.headers();
        }

        @Override
        public Optional<byte[]> nextLine() throws InterruptedException {
            Optional<byte[]> line = stream.nextLine();
            gate.acquire();
            gate.release();
            return line;
        }

        @Override
        public void close() {
            stream.close();
        }
    }
}
