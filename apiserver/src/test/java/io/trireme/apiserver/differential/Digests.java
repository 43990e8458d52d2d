package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.zip.CRC32;

/** The checksums of kube-apiserver's findings, in the order of the requests. */
final class Digests {
    static final Workload WORKLOAD = new Workload(1, 8);
    static final int SEQUENCE_COUNT = 240;
    static final String DRY_RUNS = "digests.txt";
    static final String SEQUENCES = "sequence-digests.txt";

    /** Stands for a response with an accepted difference. */
    static final String SKIPPED = "--------";

    private static final Path DIRECTORY =
            Path.of("src/test/resources/io/trireme/apiserver/differential");
    private static final int PER_LINE = 10;

    private Digests() {}

    static String of(Request request, Response response) {
        return of(Findings.of(request, response));
    }

    static String of(SortedSet<String> findings) {
        var checksum = new CRC32();
        checksum.update(String.join("\n", findings).getBytes(UTF_8));
        return "%08x".formatted(checksum.getValue());
    }

    static List<String> read(String file) throws IOException {
        return List.of(Files.readString(DIRECTORY.resolve(file)).strip().split("\\s+", -1));
    }

    static void write(String file, List<String> digests) throws IOException {
        var text = new StringBuilder();
        for (int i = 0; i < digests.size(); i += PER_LINE) {
            text.append(
                            String.join(
                                    " ",
                                    digests.subList(i, Math.min(i + PER_LINE, digests.size()))))
                    .append('\n');
        }
        Files.writeString(DIRECTORY.resolve(file), text);
    }
}
