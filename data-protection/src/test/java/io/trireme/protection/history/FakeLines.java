package io.trireme.protection.history;

import io.trireme.apiserver.BodySink;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;

/** A connection in memory: each write of a server is a line of the client's one stream. */
final class FakeLines implements BodySink, ApiTransport, ApiStream {
    private final Queue<byte[]> lines = new ArrayDeque<>();

    @Override
    public void write(byte[] line) {
        lines.add(line);
    }

    @Override
    public void flush() {}

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public void onClose(Runnable action) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ApiResponse call(ApiCall call) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ApiStream stream(ApiCall call) {
        return this;
    }

    @Override
    public int status() {
        return 200;
    }

    @Override
    public SortedMap<String, String> headers() {
        return new TreeMap<>();
    }

    @Override
    public Optional<byte[]> nextLine() {
        return Optional.ofNullable(lines.poll());
    }

    @Override
    public void close() {}
}
