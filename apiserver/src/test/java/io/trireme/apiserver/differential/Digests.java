package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32;

/**
 * The checksums of kube-apiserver 1.36's findings for one small workload, in the order of its
 * requests.
 */
final class Digests {
    static final Workload WORKLOAD = new Workload(1, 8);

    /** Stands for a response with an accepted difference. */
    static final String SKIPPED = "--------";

    private static final Path FILE =
            Path.of("src/test/resources/io/trireme/apiserver/differential/digests.txt");
    private static final int PER_LINE = 10;

    private Digests() {}

    static String of(Request request, Response response) {
        var checksum = new CRC32();
        checksum.update(String.join("\n", Findings.of(request, response)).getBytes(UTF_8));
        return "%08x".formatted(checksum.getValue());
    }

    static List<String> read() throws IOException {
        return List.of(Files.readString(FILE).strip().split("\\s+", -1));
    }

    static void write(List<String> digests) throws IOException {
        var text = new StringBuilder();
        for (int i = 0; i < digests.size(); i += PER_LINE) {
            text.append(
                            String.join(
                                    " ",
                                    digests.subList(i, Math.min(i + PER_LINE, digests.size()))))
                    .append('\n');
        }
        Files.writeString(FILE, text);
    }
}
