package io.trireme.chaos.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The writer of a run's reports. */
public final class Report {
    private Report() {}

    /** Masks credentials and spells out control characters, as the reports do. */
    public static String clean(String text) {
        return Text.clean(text);
    }

    /**
     * Writes {@code index.html}, {@code report.json} and {@code junit.xml} into a directory, which
     * is created if necessary. Earlier files of these names are replaced. A life also gets {@code
     * plan.txt}.
     */
    public static void write(RunResult result, Path directory) throws IOException {
        Files.createDirectories(directory);
        if (result.life().isPresent()) {
            Files.writeString(directory.resolve("plan.txt"), result.life().get().plan().toString());
        }
        Files.writeString(directory.resolve("report.json"), JsonReport.render(result));
        Files.writeString(directory.resolve("junit.xml"), JunitReport.render(result));
        Files.writeString(directory.resolve("index.html"), HtmlReport.render(result, styleSheet()));
    }

    /** The content of {@code report.json}. */
    public static String json(RunResult result) {
        return JsonReport.render(result);
    }

    private static String styleSheet() throws IOException {
        try (InputStream in = Report.class.getResourceAsStream("report.css")) {
            // A browser turns CRLF into LF before it compares the policy's hash.
            return new String(in.readAllBytes(), UTF_8).replace("\r\n", "\n");
        }
    }
}
