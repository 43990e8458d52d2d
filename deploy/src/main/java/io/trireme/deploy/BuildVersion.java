package io.trireme.deploy;

import io.trireme.api.TriremeRelease;

import picocli.CommandLine.IVersionProvider;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The output of {@code --version}: the release and the commit that was built. */
final class BuildVersion implements IVersionProvider {

    /** Maven writes the first file in a clone, and {@code git archive} fills in the second. */
    private static final List<String> COMMIT_FILES =
            List.of("clone-commit.txt", "archive-commit.txt");

    private static final int COMMIT_DIGITS = 12;

    @Override
    public String[] getVersion() throws IOException {
        return new String[] {
            "trireme " + TriremeRelease.VERSION + " (Kubernetes API v1.36)", "commit " + commit()
        };
    }

    private static String commit() throws IOException {
        for (String file : COMMIT_FILES) {
            try (var in = BuildVersion.class.getResourceAsStream(file)) {
                String text =
                        in == null
                                ? ""
                                : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
                if (text.matches("[0-9a-f]{" + COMMIT_DIGITS + ",}")) {
                    return text.substring(0, COMMIT_DIGITS);
                }
            }
        }
        return "unknown";
    }
}
