package io.trireme.node.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.node.RestoredVersion;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A transport that answers reads from the saved state while the node is offline. Such reads wait
 * until that is decided. Writes and all other reads go to the servers.
 */
final class OfflineTransport implements ApiTransport {
    private static final Pattern TOKEN_REQUEST =
            Pattern.compile("/api/v1/namespaces/[^/]+/serviceaccounts/[^/]+/token");
    private static final byte[] BOOKMARK = "{\"type\":\"BOOKMARK\"".getBytes(UTF_8);

    private final ApiTransport servers;
    private final String nodeName;
    private final ServerContact contact;
    private final RestoredState restored;
    private final Consumer<StateKey> objectChanged;

    /**
     * @param objectChanged is called when the kubelet may have learned of a newer ConfigMap or
     *     Secret
     */
    OfflineTransport(
            ApiTransport servers,
            String nodeName,
            ServerContact contact,
            RestoredState restored,
            Consumer<StateKey> objectChanged) {
        this.servers = servers;
        this.nodeName = nodeName;
        this.contact = contact;
        this.restored = restored;
        this.objectChanged = objectChanged;
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        if (contact.isOffline() && TOKEN_REQUEST.matcher(call.pathAndQuery()).matches()) {
            return RestoredState.token();
        }
        Optional<SavedRead> read = SavedRead.of(call, nodeName);
        if (read.isPresent() && contact.awaitIsOffline()) {
            Optional<ApiResponse> saved = restored.find(read.get());
            if (saved.isPresent()) {
                return saved.get();
            }
        }
        ApiResponse response = servers.call(call);
        read.map(SavedRead::key).filter(OfflineTransport::isMutable).ifPresent(objectChanged);
        return response;
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        Optional<SavedRead> found = SavedRead.of(call, nodeName);
        if (found.isEmpty()) {
            return servers.stream(call);
        }
        SavedRead read = found.get();
        if (RestoredVersion.matches(read.resourceVersion())) {
            return new RestoredWatch(contact, List::of);
        }
        if (read.resourceVersion().isEmpty() && contact.awaitIsOffline()) {
            Optional<ApiStream> saved = restored.findWatch(read);
            if (saved.isPresent()) {
                return saved.get();
            }
        }
        ApiStream stream = servers.stream(call);
        return isMutable(read.key()) ? new ObservedWatch(stream, read.key()) : stream;
    }

    private static boolean isMutable(StateKey key) {
        return key.resource().equals("configmaps") || key.resource().equals("secrets");
    }

    /** The servers' transport belongs to its creator. */
    @Override
    public void close() {}

    private final class ObservedWatch implements ApiStream {
        private final ApiStream stream;
        private final StateKey key;

        ObservedWatch(ApiStream stream, StateKey key) {
            this.stream = stream;
            this.key = key;
        }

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
            if (line.isPresent()
                    && line.get().length > 0
                    && Arrays.mismatch(line.get(), BOOKMARK) != BOOKMARK.length) {
                objectChanged.accept(key);
            }
            return line;
        }

        @Override
        public void close() {
            stream.close();
        }
    }
}
