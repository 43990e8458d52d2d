package io.trireme.chaostests.upgrade;

import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The builds of earlier releases. */
public enum Release {
    FIRST("fef58ccf", ""),
    SECOND("9a562a6d", "2"),
    THIRD("67410080", "3"),
    FOURTH("7d5273992", "4");

    private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);
    private static final String BUILD =
            """
            rm -rf "$2" && mkdir -p "$2"
            git -C "$1" archive "$3" | tar -x -C "$2"
            env -u TRIREME_NO_BUILD "$2/trireme" build
            """;

    private final String commit;
    private final String suffix;

    Release(String commit, String suffix) {
        this.commit = commit;
        this.suffix = suffix;
    }

    /**
     * The built checkout that {@code -Dtrireme.release} or {@code TRIREME_RELEASE} names, or else
     * one that is built from git history and kept in {@code target/}. For the later releases, both
     * names end with 2, 3 or 4.
     */
    public TriremeScript require() throws IOException, InterruptedException {
        Optional<String> named =
                Optional.ofNullable(System.getProperty("trireme.release" + suffix))
                        .or(() -> Optional.ofNullable(System.getenv("TRIREME_RELEASE" + suffix)));
        if (named.isPresent()) {
            return script(Path.of(named.get(), "trireme").toAbsolutePath());
        }
        Path repository = TriremeScript.require().script().getParent();
        Path checkout = repository.resolve("target/release-" + commit);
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
                            commit);
            try (var build = RunningCommand.start(command, Map.of(), "")) {
                build.await(BUILD_LIMIT).requireSuccess();
            }
        }
        return script(checkout.resolve("trireme"));
    }

    /**
     * The first releases have no options for servers alone. The later ones need C2, because their
     * servers hash a whole package within one request.
     */
    private TriremeScript script(Path launcher) {
        return new TriremeScript(launcher)
                .with(
                        "TRIREME_JAVA_OPTIONS",
                        this == FIRST || this == SECOND ? "-XX:TieredStopAtLevel=1" : "");
    }
}
