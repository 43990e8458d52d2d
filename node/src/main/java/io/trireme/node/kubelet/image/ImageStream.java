package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.ByteStreams;

import io.trireme.node.kubelet.image.Manifests.Descriptor;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * One image on its way between nodes. The stream has the indexes down to the platform's manifest,
 * each after its length in four bytes, and then the manifest's distinct blobs in their order.
 *
 * <p>The receiver builds its own archive from that. One of the sender's could name other images.
 */
final class ImageStream {
    static final long BYTES_MAX = 64L << 30;

    private static final int DOCUMENTS_MAX = 4;

    /** The sender's content. */
    interface Store {
        byte[] readDocument(String digest) throws IOException, InterruptedException;

        void copy(String digest, OutputStream out) throws IOException, InterruptedException;
    }

    private final List<byte[]> documents;
    private final List<Descriptor> blobs;

    private ImageStream(List<byte[]> documents, List<Descriptor> blobs) {
        this.documents = documents;
        this.blobs = blobs;
    }

    /** Reads the manifests of the image whose top manifest or index has this digest. */
    static ImageStream of(Store store, String root) throws IOException, InterruptedException {
        var documents = new ArrayList<>(List.of(store.readDocument(root)));
        JsonNode last = Manifests.parse(documents.getLast());
        while (Manifests.isIndex(last)) {
            requireFew(documents);
            documents.add(store.readDocument(Manifests.select(last).digest()));
            last = Manifests.parse(documents.getLast());
        }
        return new ImageStream(documents, Manifests.blobs(last));
    }

    void send(Store store, OutputStream out) throws IOException, InterruptedException {
        var data = new DataOutputStream(out);
        for (byte[] document : documents) {
            data.writeInt(document.length);
            data.write(document);
        }
        for (Descriptor blob : distinctBlobs()) {
            store.copy(blob.digest(), out);
        }
    }

    /**
     * Verifies a stream and writes it as an OCI archive. The archive's index comes last, so a
     * failed one cannot be imported. It gives the image only its {@link #provisionalName}.
     *
     * @param digest of the top manifest or index. For a tag it may be that of the configuration,
     *     which is all that identifies an image from {@code docker save}. The configuration has the
     *     digests of the unpacked layers, which containerd verifies.
     * @return the names that the image is to get once it is unpacked
     */
    static List<String> receive(
            InputStream in, ImageReference image, String digest, OutputStream archive)
            throws IOException {
        ImageStream received = readDocuments(new DataInputStream(in));
        List<byte[]> documents = received.documents;
        InputStream blobs = in;
        var names = new ArrayList<>(List.of(image.canonical()));
        if (Manifests.describe(documents.getFirst()).digest().equals(digest)) {
            names.addFirst(image.withDigest(digest).canonical());
        } else if (image.findDigest().isEmpty()
                && received.blobs.getFirst().digest().equals(digest)) {
            // Nothing vouches for the sender's manifest, and containerd might read more into it.
            documents = List.of(Manifests.manifestOf(received.blobs));
            byte[] config = received.readConfiguration(in);
            blobs = new SequenceInputStream(new ByteArrayInputStream(config), in);
        } else {
            throw mismatch(digest);
        }
        long left = BYTES_MAX;
        for (Descriptor blob : received.distinctBlobs()) {
            left -= blob.size();
            if (left < 0) {
                throw new IOException("the image has more than " + (BYTES_MAX >> 30) + " GiB");
            }
        }
        Tar.write(archive, "oci-layout", "{\"imageLayoutVersion\":\"1.0.0\"}".getBytes(UTF_8));
        for (Descriptor blob : received.distinctBlobs()) {
            writeVerified(blobs, blob, archive);
        }
        for (byte[] document : documents) {
            Tar.write(archive, path(Manifests.describe(document)), document);
        }
        Descriptor root = Manifests.describe(documents.getFirst());
        Tar.write(archive, "index.json", Manifests.indexOf(root, provisionalName(image)));
        Tar.writeEnd(archive);
        return names.stream().distinct().toList();
    }

    /**
     * containerd names an image before it unpacks and verifies the layers. CRI takes a name of this
     * form for an image's ID, so it neither lists the name nor finds an image by it.
     */
    static String provisionalName(ImageReference image) {
        return "sha256:" + Hashing.sha256().hashString("transfer of " + image.canonical(), UTF_8);
    }

    private static ImageStream readDocuments(DataInputStream in) throws IOException {
        var documents = new ArrayList<>(List.of(readDocument(in)));
        JsonNode last = Manifests.parse(documents.getLast());
        while (Manifests.isIndex(last)) {
            requireFew(documents);
            String expected = Manifests.select(last).digest();
            documents.add(readDocument(in));
            if (!Manifests.describe(documents.getLast()).digest().equals(expected)) {
                throw mismatch(expected);
            }
            last = Manifests.parse(documents.getLast());
        }
        return new ImageStream(documents, Manifests.blobs(last));
    }

    private static byte[] readDocument(DataInputStream in) throws IOException {
        try {
            int length = in.readInt();
            if (length < 0 || length > Manifests.BYTES_MAX) {
                throw new IOException("a manifest has more than " + Manifests.BYTES_MAX + " bytes");
            }
            byte[] document = new byte[length];
            in.readFully(document);
            return document;
        } catch (EOFException e) {
            throw new IOException("the transfer ended within a manifest", e);
        }
    }

    /** Without this check, the digest's manifest could pass as an empty image's configuration. */
    private byte[] readConfiguration(InputStream in) throws IOException {
        byte[] config = in.readNBytes((int) Math.min(blobs.getFirst().size(), Manifests.BYTES_MAX));
        JsonNode layers = Manifests.parse(config).at("/rootfs/diff_ids");
        if (!layers.isArray() || layers.size() != blobs.size() - 1) {
            throw mismatch(blobs.getFirst().digest());
        }
        return config;
    }

    private static void writeVerified(InputStream in, Descriptor blob, OutputStream archive)
            throws IOException {
        Tar.write(archive, path(blob), blob.size(), out -> copyVerified(in, blob, out));
    }

    private static void copyVerified(InputStream in, Descriptor blob, OutputStream out)
            throws IOException {
        var hashing = new HashingInputStream(Hashing.sha256(), ByteStreams.limit(in, blob.size()));
        if (hashing.transferTo(out) < blob.size()) {
            throw new IOException("the transfer ended within " + blob.digest());
        }
        if (!blob.digest().equals("sha256:" + hashing.hash())) {
            throw mismatch(blob.digest());
        }
    }

    private List<Descriptor> distinctBlobs() {
        return blobs.stream().distinct().toList();
    }

    private static void requireFew(List<byte[]> documents) throws IOException {
        if (documents.size() == DOCUMENTS_MAX) {
            throw new IOException("the image's indexes are nested too deeply");
        }
    }

    private static String path(Descriptor blob) {
        return "blobs/" + blob.digest().replace(':', '/');
    }

    private static IOException mismatch(String digest) {
        return new IOException("the content does not match " + digest);
    }
}
