package io.trireme.store;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;

/**
 * The state of a store at one revision, as a file in the format of {@code store.backup}. It uses
 * space on the member's disk until it is closed.
 *
 * @param sizeBytes the size of the content
 */
public record Backup(long sizeBytes, InputStream content) implements AutoCloseable {
    public Backup {
        requireNonNull(content, "content");
    }

    @Override
    public void close() throws IOException {
        content.close();
    }
}
