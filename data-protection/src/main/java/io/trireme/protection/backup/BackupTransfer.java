package io.trireme.protection.backup;

import io.trireme.client.ApiStream;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonStream;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.store.Backup;
import io.trireme.store.Store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Both ends of the transfer of a new {@link RestorePoint} from a server to a command. */
public final class BackupTransfer {
    private static final int PART_BYTES = 192 << 10;

    private BackupTransfer() {}

    /** A piece of a file. The data comes first, then the secrets, and an empty piece ends each. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Part(byte[] bytes) {}

    /** Seals the keys after the data was copied, so that they include every key that it needs. */
    public static void send(ServerConfig config, Store store, JsonStream stream)
            throws IOException {
        try (Backup backup = store.backup()) {
            byte[] secrets = RestorePoint.sealed(config);
            sendFile(backup.content(), stream);
            sendFile(new ByteArrayInputStream(secrets), stream);
        }
    }

    private static void sendFile(InputStream content, JsonStream stream) throws IOException {
        byte[] bytes;
        do {
            bytes = content.readNBytes(PART_BYTES);
            stream.send(new Part(bytes));
        } while (bytes.length > 0);
    }

    /**
     * Writes both files, and gives them their names once the data is verified. The data is named
     * last, so it never exists without its secrets.
     *
     * @throws io.trireme.store.backup.BackupFileException if the data is damaged
     */
    public static RestorePoint receive(ApiStream response, NewFile data, NewFile secrets)
            throws IOException {
        data.write(out -> receiveFile(response, out));
        secrets.write(out -> receiveFile(response, out));
        var point = RestorePoint.read(data.part(), RecoveryKeys.NONE);
        secrets.keep();
        data.keep();
        return point;
    }

    private static void receiveFile(ApiStream response, OutputStream out) throws IOException {
        try {
            byte[] bytes;
            do {
                bytes = JsonStream.next(response, Part.class).bytes();
                out.write(bytes);
            } while (bytes.length > 0);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
