package io.trireme.store.ratis.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory of the log. A power cut may undo any change to a file since its {@link File#sync},
 * and any new, renamed or deleted name since {@link #syncNames}.
 */
public interface LogDisk {
    /** The directory's path, for messages. */
    Path path();

    List<String> names() throws IOException;

    byte[] read(String name) throws IOException;

    /** Creates the file if it is missing. */
    File open(String name) throws IOException;

    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    void syncNames() throws IOException;

    /** An open file. Any thread may read it, but one that syncs must not be interrupted. */
    interface File extends Closeable {
        byte[] read(int position, int length) throws IOException;

        void write(int position, byte[] bytes, int length) throws IOException;

        void truncate(int length) throws IOException;

        void sync() throws IOException;
    }
}
