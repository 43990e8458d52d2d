package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Image archives: gzip, tar, and the indexes inside. */
final class TarParserFuzzTest implements FuzzSuite {
    private static final int BLOCK = 512;
    private static final int CHECKSUM = 148;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;

    @Override
    public List<FuzzTarget> targets(Path directory) throws IOException {
        var image = new Manifests.Descriptor("manifest", "sha256:" + "a".repeat(64), 1);
        String index = new String(Manifests.indexOf(image, "a.example/app:1"), UTF_8);
        byte[] oci =
                ArchiveFileTest.tar("pax", "9 size=2\n", "oci-layout", "{}", "index.json", index);
        oci[TYPE] = 'x';
        byte[] docker = ArchiveFileTest.saved();
        Path file = directory.resolve("archive");
        return List.of(
                new FuzzTarget(
                        "tar",
                        List.of(oci, docker, ArchiveFileTest.gzip(docker)),
                        input -> new ArchiveFile(Files.write(file, withChecksums(input))).images(),
                        IOException.class::isInstance));
    }

    private static byte[] withChecksums(byte[] tar) {
        for (int at = 0; at + BLOCK <= tar.length; at += BLOCK) {
            if (new String(tar, at + MAGIC, 5, UTF_8).equals("ustar")) {
                Arrays.fill(tar, at + CHECKSUM, at + TYPE, (byte) ' ');
                int sum = IntStream.range(at, at + BLOCK).map(i -> tar[i] & 0xff).sum();
                ByteBuffer.wrap(tar).put(at + CHECKSUM, Integer.toOctalString(sum).getBytes(UTF_8));
            }
        }
        return tar;
    }
}
