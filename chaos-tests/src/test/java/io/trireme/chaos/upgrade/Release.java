package io.trireme.chaos.upgrade;

import io.trireme.chaos.cluster.RunningCommand;
import io.trireme.chaos.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A build of the first release. */
final class Release {
    private static final String COMMIT = "fef58ccf";
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);
    private static final String BUILD =
            """
            rm -rf "$2" && mkdir -p "$2"
            git -C "$1" archive "$3" | tar -x -C "$2"
            env -u TRIREME_NO_BUILD "$2/trireme" build
            """;

    private Release() {}

    /**
     * The built checkout that {@code -Dtrireme.release} or {@code TRIREME_RELEASE} names, or else
     * one that is built from git history and kept in {@code target/}.
     */
    static TriremeScript require() throws IOException, InterruptedException {
        Optional<String> named =
                Optional.ofNullable(System.getProperty("trireme.release"))
                        .or(() -> Optional.ofNullable(System.getenv("TRIREME_RELEASE")));
        if (named.isPresent()) {
            return new TriremeScript(Path.of(named.get(), "trireme").toAbsolutePath());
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
        return new TriremeScript(checkout.resolve("trireme"));
    }
}
