package io.trireme.api.openapi;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** The compression of documents that are kept in memory; they shrink to about a tenth. */
final class Compressed {
    private Compressed() {}

    static byte[] deflate(byte[] document) {
        var bytes = new ByteArrayOutputStream(document.length / 10);
        try (var out = new DeflaterOutputStream(bytes)) {
            out.write(document);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static InputStream open(byte[] deflated) {
        return new InflaterInputStream(new ByteArrayInputStream(deflated));
    }

    static byte[] inflate(byte[] deflated) {
        try (var in = open(deflated)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
