package io.trireme.apiserver.registry.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Optional;

/**
 * An object as stored: canonical JSON that begins with kind, apiVersion and metadata, and lacks the
 * resourceVersion, which is the revision that wrote it and goes in when the bytes go out. Nothing
 * is parsed for that: the places are found once by a scan of the first few fields.
 *
 * @param metadataAt where {@code "metadata":} begins; a list's item starts there, since the items
 *     of a list repeat neither kind nor apiVersion
 * @param versionAt where the resourceVersion goes in
 */
@SuppressWarnings("ArrayRecordComponent") // shared by all readers, never compared
public record StoredJson(byte[] bytes, int metadataAt, int versionAt) implements ObjectBody {
    private static final byte[] METADATA = "\"metadata\":{".getBytes(UTF_8);
    private static final byte[] NOTHING = {};
    private static final byte[] UID = "\"uid\":\"".getBytes(UTF_8);

    public static StoredJson of(byte[] bytes) {
        int metadata = indexOf(bytes, METADATA, 0);
        if (metadata < 0) {
            throw new IllegalStateException("a stored object has no metadata");
        }
        int inside = metadata + METADATA.length;
        int uid = indexOf(bytes, UID, inside);
        if (uid < 0) {
            return new StoredJson(bytes, metadata, inside);
        }
        int end = uid + UID.length;
        while (bytes[end] != '"') {
            end++;
        }
        return new StoredJson(bytes, metadata, end + 1);
    }

    @Override
    public int sizeBytes() {
        return bytes.length;
    }

    @Override
    public Optional<StoredJson> find() {
        return Optional.of(this);
    }

    /** The object as a client sees it; a version of 0 is left out (a dry run has none). */
    public byte[] withVersion(long version) {
        return withVersion(version, 0);
    }

    /** As {@link #withVersion(long)}, followed by a newline. */
    public byte[] lineWithVersion(long version) {
        byte[] line = withVersion(version, 1);
        line[line.length - 1] = '\n';
        return line;
    }

    private byte[] withVersion(long version, int spareBytes) {
        byte[] field = versionField(version);
        byte[] whole = Arrays.copyOf(bytes, bytes.length + field.length + spareBytes);
        System.arraycopy(field, 0, whole, versionAt, field.length);
        System.arraycopy(
                bytes, versionAt, whole, versionAt + field.length, bytes.length - versionAt);
        return whole;
    }

    /** Appends the object as a client sees it. */
    public void appendTo(ByteArrayOutputStream out, long version) {
        write(out, 0, version);
    }

    /** Appends the object's metadata alone. */
    public void appendMetadataTo(ByteArrayOutputStream out, long version) {
        int begin = metadataAt + METADATA.length - 1;
        write(out, begin, endOfObject(begin), version);
    }

    /** A copy that ends after the metadata; empty if it would be longer than a limit. */
    Optional<StoredJson> findMetadata(int bytesMax) {
        int end = endOfObject(metadataAt + METADATA.length - 1);
        if (end >= bytesMax || versionAt >= end) {
            return Optional.empty();
        }
        byte[] copy = Arrays.copyOf(bytes, end + 1);
        copy[end] = '}';
        return Optional.of(new StoredJson(copy, metadataAt, versionAt));
    }

    /** Appends the object as an item of a list. */
    public void appendItemTo(ByteArrayOutputStream out, long version) {
        out.write('{');
        write(out, metadataAt, version);
    }

    private void write(ByteArrayOutputStream out, int from, long version) {
        write(out, from, bytes.length, version);
    }

    private void write(ByteArrayOutputStream out, int from, int to, long version) {
        out.write(bytes, from, versionAt - from);
        out.writeBytes(versionField(version));
        out.write(bytes, versionAt, to - versionAt);
    }

    /** With the comma that sets it apart; nothing for a version of 0. */
    private byte[] versionField(long version) {
        if (version == 0) {
            return NOTHING;
        }
        boolean first = bytes[versionAt - 1] == '{';
        boolean alone = first && bytes[versionAt] == '}';
        String field = "\"resourceVersion\":\"" + version + "\"";
        return (first ? field + (alone ? "" : ",") : "," + field).getBytes(UTF_8);
    }

    /**
     * @param begin where its brace opens
     */
    private int endOfObject(int begin) {
        int depth = 0;
        boolean inText = false;
        for (int i = begin; i < bytes.length; i++) {
            byte b = bytes[i];
            if (inText) {
                if (b == '\\') {
                    i++;
                } else if (b == '"') {
                    inText = false;
                }
            } else if (b == '"') {
                inText = true;
            } else if (b == '{') {
                depth++;
            } else if (b == '}' && --depth == 0) {
                return i + 1;
            }
        }
        throw new IllegalStateException("a stored object is truncated");
    }

    private static int indexOf(byte[] text, byte[] what, int from) {
        for (int i = from; i <= text.length - what.length; i++) {
            int j = 0;
            while (j < what.length && text[i + j] == what[j]) {
                j++;
            }
            if (j == what.length) {
                return i;
            }
        }
        return -1;
    }
}
