package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.RecoveryKey;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.protection.archive.TestBucket;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A single server gets new credentials for its bucket while it runs. */
@Tag("minio")
@Tag("programs")
final class BucketCredentialsIT {
    @TempDir private Path directory;
    private Path configuration;

    @Test
    void wrongKeyIsRejectedAndNewKeyNeedsNoRestart() throws Exception {
        var cluster = TestCluster.of(directory.resolve("cluster"), 1);
        configuration = cluster.configurationFile("server-1");
        try (var bucket = new TestBucket(directory.resolve("minio"), "first-password")) {
            String url = bucket.url("first-password").toString();
            LocalSettings.change(cluster.files(), Map.of("archive-url", url), List.of());
            try (var _ = cluster.openFollowingSettings(FIRST)) {
                patiently()
                        .untilAsserted(() ->
                                run(
                                        0,
                                        "without a restart",
                                        "config",
                                        "set",
                                        "archive-url=" + url,
                                        "--yes"));
                run(
                        78,
                        "SignatureDoesNotMatch",
                        "config",
                        "set",
                        "archive-url=" + bucket.url("mistyped"),
                        "--yes");

                bucket.stop();
                run(0, "becomes 3", "config", "set", "backup-retention=3", "--dry-run");
                bucket.start("second-password");
                run(
                        0,
                        "without a restart",
                        "config",
                        "set",
                        "archive-url=" + bucket.url("second-password"),
                        "--yes");
                var _ = bucket.url("only-the-copy-is-right");

                run(0, "The bucket is versioned", "backup", "purge", "--yes");
                run(
                        0,
                        " restores.",
                        "backup",
                        "verify",
                        "--work=" + directory,
                        "--recovery-key=" + RecoveryKey.file(cluster.files().pkiFolder()));
            }
        }
    }

    private void run(int exitCode, String expected, String... arguments) {
        var command = new CommandRun();
        int code =
                command.run(
                        Stream.concat(Stream.of(arguments), Stream.of("--config=" + configuration))
                                .toArray(String[]::new));
        String printed = command.out + "" + command.err;
        assertEquals(exitCode, code, printed);
        assertTrue(printed.contains(expected), printed);
    }
}
