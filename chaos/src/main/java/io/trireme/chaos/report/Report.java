package io.trireme.chaos.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The writer of a run's reports. */
public final class Report {
    private Report() {}

    /** Writes the reports into a directory, which is created if necessary. */
    public static void write(RunResult result, Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("report.json"), JsonReport.render(result));
        Files.writeString(directory.resolve("junit.xml"), JunitReport.render(result));
    }
}
