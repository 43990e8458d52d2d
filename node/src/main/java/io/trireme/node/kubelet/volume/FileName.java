package io.trireme.node.kubelet.volume;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.text.GoText;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file name or path as the kernel sees it: bytes in no particular encoding.
 *
 * @param octets one character for each byte
 */
record FileName(String octets) {
    static final FileName EMPTY = new FileName("");
    static final FileName CURRENT = new FileName(".");
    static final FileName PARENT = new FileName("..");

    static FileName of(String text) {
        return of(text.getBytes(UTF_8));
    }

    static FileName of(byte[] bytes) {
        return new FileName(new String(bytes, ISO_8859_1));
    }

    /** Returns the name of one directory entry, and rejects text that would lead anywhere else. */
    static FileName entry(String text) {
        FileName name = of(text);
        if (!name.components().equals(List.of(name)) || name.equals(PARENT)) {
            throw new VolumeException(GoText.quoted(text) + " is not a valid directory name");
        }
        return name;
    }

    static FileName join(List<FileName> components) {
        return new FileName(
                components.stream().map(FileName::octets).collect(Collectors.joining("/")));
    }

    boolean isAbsolute() {
        return octets.startsWith("/");
    }

    /** Returns the names between the slashes, except empty ones and {@code .}. */
    List<FileName> components() {
        return Stream.of(octets.split("/", -1))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .map(FileName::new)
                .toList();
    }

    byte[] bytes() {
        return octets.getBytes(ISO_8859_1);
    }

    @Override
    public String toString() {
        return new String(bytes(), UTF_8);
    }
}
