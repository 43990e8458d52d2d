package io.trireme.chaostests.upgrade;

import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The build of the last release, 0.4.0. */
public final class Release {
    private static final String COMMIT = "7d5273992";

    private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);
    private static final String BUILD =
            """
            rm -rf "$2" && mkdir -p "$2"
            git -C "$1" archive "$3" | tar -x -C "$2"
            env -u TRIREME_NO_BUILD "$2/trireme" build
            """;

    private Release() {}

    /**
     * The built checkout that {@code TRIREME_RELEASE} names, or else one that is built from git
     * history and kept in {@code target/}.
     */
    public static TriremeScript require() throws IOException, InterruptedException {
        String named = System.getenv("TRIREME_RELEASE");
        if (named != null) {
            return script(Path.of(named, "trireme").toAbsolutePath());
        }
        Path repository = TriremeScript.require().script().getParent();
        Path checkout = repository.resolve("target/release-" + COMMIT);
        if (Files.notExists(checkout.resolve("deploy/target/dist/.built"))) {
            var command =
                    List.of(
                            "bash",
                            "-euo",
                            "pipefail",
                            "-c",
                            BUILD,
                            "build-release",
                            repository.toString(),
                            checkout.toString(),
                            COMMIT);
            try (var build = RunningCommand.start(command, Map.of(), "")) {
                build.await(BUILD_LIMIT).requireSuccess();
            }
        }
        return script(checkout.resolve("trireme"));
    }

    /** Its servers need C2, because they hash a whole package within one request. */
    private static TriremeScript script(Path launcher) {
        return new TriremeScript(launcher).with("TRIREME_JAVA_OPTIONS", "");
    }
}
