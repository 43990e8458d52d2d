package io.trireme.store.backup;

import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.core.Ancestors;
import io.trireme.store.core.AuthRows;
import io.trireme.store.core.Lease;
import io.trireme.store.core.LeaseRows;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateHead;
import io.trireme.store.core.StateReader;
import io.trireme.store.core.VersionRow;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the state of a view of rows, record by record. One object per backup. */
public final class BackupWriter {
    private static final int KEY_HEADER_BYTES = 4 * Long.BYTES + Integer.BYTES;

    private final MessageDigest digest = BackupFormat.digest();
    private final DigestOutputStream digested;
    private final DataOutputStream out;
    private final BackupOrigin origin;
    private final Revision revision;
    private final Revision floor;
    private final ClusterVersion version;
    private long sizeBytes;
    private long leases;
    private long keys;

    private BackupWriter(
            OutputStream target,
            BackupOrigin origin,
            Revision revision,
            Revision floor,
            ClusterVersion version) {
        this.origin = origin;
        this.revision = revision;
        this.floor = floor;
        // The content of older data is valid at the oldest version.
        this.version = version.orOldest();
        this.digested = new DigestOutputStream(target, digest);
        this.out = new DataOutputStream(digested);
    }

    /**
     * Writes the whole file.
     *
     * @param target should be buffered; is left open
     */
    public static BackupSummary write(RowView rows, BackupOrigin origin, OutputStream target)
            throws IOException {
        StateHead head = StateHead.read(rows);
        var state =
                new State(
                        head.revision(),
                        head.floor(),
                        VersionRow.read(rows),
                        LeaseRows.all(rows),
                        new StateReader(Ancestors.withKey(rows))::forEachLive);
        return write(state, AuthRows.save(rows), origin, target);
    }

    /**
     * The state that a backup holds.
     *
     * @param floor the compact revision
     * @param keys passes each key to its argument, in key order
     */
    public record State(
            Revision revision,
            Revision floor,
            ClusterVersion version,
            Iterable<Lease> leases,
            Consumer<Consumer<KeyValue>> keys) {}

    /** Writes a state that is not in a store, and so has no users or roles. */
    public static BackupSummary write(State state, BackupOrigin origin, OutputStream target)
            throws IOException {
        return write(state, List.of(), origin, target);
    }

    private static BackupSummary write(
            State state, List<AuthRows.SavedRow> auth, BackupOrigin origin, OutputStream target)
            throws IOException {
        var writer =
                new BackupWriter(target, origin, state.revision(), state.floor(), state.version());
        var ttlSeconds = new HashMap<LeaseId, Long>();
        state.leases().forEach(lease -> ttlSeconds.put(lease.id(), lease.ttlSeconds()));
        writer.writeHead(ttlSeconds, auth);
        try {
            state.keys().accept(writer::writeKey);
            return writer.finish();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Begins a backup whose keys arrive one by one. The caller adds them and finishes it.
     *
     * @param leases the TTL in seconds of each lease
     * @param target should be buffered; is left open
     */
    public static BackupWriter begin(
            BackupOrigin origin,
            Revision revision,
            ClusterVersion version,
            Map<LeaseId, Long> leases,
            List<AuthRows.SavedRow> auth,
            OutputStream target)
            throws IOException {
        var writer = new BackupWriter(target, origin, revision, revision, version);
        writer.writeHead(leases, auth);
        return writer;
    }

    private void writeHead(Map<LeaseId, Long> ttlSeconds, List<AuthRows.SavedRow> auth)
            throws IOException {
        out.write(BackupFormat.MAGIC);
        out.writeInt(BackupFormat.VERSION_CLUSTER);
        sizeBytes = (long) BackupFormat.MAGIC.length + Integer.BYTES;
        writeOrigin();
        begin(BackupFormat.CLUSTER_VERSION, Integer.BYTES);
        out.writeInt(version.value());
        var ids = new ArrayList<>(ttlSeconds.keySet());
        ids.sort((one, other) -> Long.compareUnsigned(one.value(), other.value()));
        for (LeaseId id : ids) {
            begin(BackupFormat.LEASE, 2 * Long.BYTES);
            out.writeLong(id.value());
            out.writeLong(ttlSeconds.get(id));
            leases++;
        }
        for (AuthRows.SavedRow saved : auth) {
            writeAuth(saved);
        }
    }

    /** Writes the end of the file. */
    public BackupSummary finish() throws IOException {
        begin(BackupFormat.END, 2 * Long.BYTES);
        out.writeLong(leases);
        out.writeLong(keys);
        pad();
        String sha256 = writeDigest();
        return new BackupSummary(origin, revision, floor, leases, keys, sizeBytes, sha256, version);
    }

    private void writeOrigin() throws IOException {
        byte[] cluster = origin.clusterId().getBytes(StandardCharsets.UTF_8);
        byte[] author = origin.createdBy().getBytes(StandardCharsets.UTF_8);
        begin(
                BackupFormat.ORIGIN,
                3L * Long.BYTES + 1 + 2 * Integer.BYTES + cluster.length + author.length);
        out.writeLong(revision.value());
        out.writeLong(floor.value());
        out.writeLong(origin.createdAt().toEpochMilli());
        out.writeByte(origin.confirmed() ? 1 : 0);
        out.writeInt(cluster.length);
        out.write(cluster);
        out.writeInt(author.length);
        out.write(author);
    }

    private void writeAuth(AuthRows.SavedRow saved) throws IOException {
        Bytes row = saved.row();
        Bytes value = saved.value();
        begin(BackupFormat.AUTH, (long) Integer.BYTES + row.sizeBytes() + value.sizeBytes());
        out.writeInt(row.sizeBytes());
        out.write(row.array());
        out.write(value.array());
    }

    /** Adds a key, which must sort after the one before. */
    public void writeKey(KeyValue entry) {
        Bytes key = entry.key();
        Bytes value = entry.value();
        try {
            begin(BackupFormat.KEY, (long) KEY_HEADER_BYTES + key.sizeBytes() + value.sizeBytes());
            out.writeLong(entry.created().value());
            out.writeLong(entry.modified().value());
            out.writeLong(entry.version());
            out.writeLong(entry.lease().value());
            out.writeInt(key.sizeBytes());
            out.write(key.array());
            out.write(value.array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        keys++;
    }

    private void begin(int kind, long restBytes) throws IOException {
        if (restBytes > BackupFormat.RECORD_BYTES_MAX) {
            throw new IOException("a record of " + restBytes + " bytes is too large for a backup");
        }
        out.writeByte(kind);
        out.writeInt((int) restBytes);
        sizeBytes += 1 + Integer.BYTES + restBytes;
    }

    private void pad() throws IOException {
        int over = (int) (sizeBytes % BackupFormat.SECTOR_BYTES);
        int missing = over == 0 ? 0 : BackupFormat.SECTOR_BYTES - over;
        out.write(new byte[missing]);
        sizeBytes += missing;
    }

    private String writeDigest() throws IOException {
        byte[] checksum = digest.digest();
        digested.on(false);
        out.write(checksum);
        out.flush();
        sizeBytes += checksum.length;
        return HexFormat.of().formatHex(checksum);
    }
}
