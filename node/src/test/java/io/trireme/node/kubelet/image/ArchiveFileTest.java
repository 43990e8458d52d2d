package io.trireme.node.kubelet.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;

final class ArchiveFileTest {
    private static final String DIGEST = "sha256:" + "a".repeat(64);

    @TempDir private Path directory;

    static byte[] tar(String... namesAndContents) throws IOException {
        var out = new ByteArrayOutputStream();
        for (int i = 0; i < namesAndContents.length; i += 2) {
            Tar.write(
                    out,
                    namesAndContents[i],
                    namesAndContents[i + 1].replace('`', '"').getBytes(UTF_8));
        }
        Tar.writeEnd(out);
        return out.toByteArray();
    }

    static byte[] saved() throws IOException {
        return tar(
                "./manifest.json", "[{`RepoTags`:[`app:1`,`a.example/b`]}]", "l", "x".repeat(999));
    }

    static byte[] gzip(byte[] plain) throws IOException {
        var out = new ByteArrayOutputStream();
        try (var zip = new GZIPOutputStream(out)) {
            zip.write(plain);
        }
        return out.toByteArray();
    }

    private List<ArchiveFile.Image> read(byte[] content) throws IOException {
        return new ArchiveFile(Files.write(directory.resolve("archive"), content)).images();
    }

    private String failure(byte[] content) {
        return assertThrows(IOException.class, () -> read(content)).getMessage();
    }

    @Test
    void dockerArchiveHasTheSameNamesPlainAndCompressed() throws IOException {
        assertEquals(
                List.of("docker.io/library/app:1", "a.example/b:latest"),
                read(saved()).stream().map(ArchiveFile.Image::imported).toList());
        assertEquals(read(saved()), read(gzip(saved())));
    }

    @Test
    void ociImageGetsItsFullNameAndItsDigest() throws IOException {
        String index =
                "{`manifests`:[{`digest`:`%s`,`annotations`:{`org.opencontainers.image.ref.name`:`app:1`}}]}"
                        .formatted(DIGEST);

        assertEquals(
                List.of("docker.io/library/app:1", "docker.io/library/app@" + DIGEST),
                read(tar("oci-layout", "{}", "index.json", index)).getFirst().aliases());
    }

    @Test
    void halfCopiedArchiveIsIncomplete() throws IOException {
        byte[] plain = saved();
        for (int length = 0; length < plain.length - 512; length += 128) {
            assertEquals("it is incomplete", failure(Arrays.copyOf(plain, length)));
        }
        byte[] compressed = gzip(plain);
        for (int length = 0; length < compressed.length; length++) {
            assertEquals("it is incomplete", failure(Arrays.copyOf(compressed, length)));
        }
    }

    @Test
    void otherFilesAreExplained() throws IOException {
        String onlyTag =
                "{`manifests`:[{`annotations`:{`org.opencontainers.image.ref.name`:`latest`}}]}";
        String unnamed = "its images have no names; save them by name, such as example.com/app:1";

        assertEquals(
                "it is not a tar archive, plain or compressed with gzip",
                failure("text ".repeat(200).getBytes(UTF_8)));
        assertEquals(
                "it has neither manifest.json nor index.json; create it with `docker save`",
                failure(tar("bin/sh", "")));
        assertEquals(unnamed, failure(tar("manifest.json", "[{`RepoTags`:null}]")));
        assertEquals(unnamed, failure(tar("oci-layout", "{}", "index.json", onlyTag)));
        assertEquals(
                "\"--a.b/c\" is not an image name",
                failure(tar("manifest.json", "[{`RepoTags`:[`--a.b/c`]}]")));
    }
}
