package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The machine's kubectl, as the administrator of a {@link LiveServer}. */
final class KubectlProcess {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private KubectlProcess() {}

    /** A kubectl that has ended. */
    record Ended(int code, String out, String err) {}

    static ProcessBuilder of(LiveServer server, Path folder, String... arguments) {
        var command = new ArrayList<String>();
        command.addAll(
                List.of(
                        "kubectl",
                        "--server=https://127.0.0.1:" + server.port(),
                        "--certificate-authority=" + folder.resolve("ca.crt"),
                        "--token=admin",
                        "--cache-dir=" + folder.resolve("cache")));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command);
        builder.environment().put("KUBECONFIG", folder.resolve("none").toString());
        builder.environment().remove("HTTPS_PROXY");
        return builder;
    }

    /** Runs it to its end. */
    static Ended run(ProcessBuilder builder, String input) throws Exception {
        var process = builder.start();
        try {
            process.getOutputStream().write(input.getBytes(UTF_8));
            process.getOutputStream().close();
            var out = read(process.getInputStream());
            var err = read(process.getErrorStream());
            assertTrue(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS), "kubectl hangs");
            return new Ended(process.exitValue(), out.join(), err.join());
        } finally {
            process.destroyForcibly();
        }
    }

    private static CompletableFuture<String> read(InputStream stream) {
        var whole = new CompletableFuture<String>();
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        whole.complete(new String(stream.readAllBytes(), UTF_8));
                    } catch (IOException e) {
                        whole.completeExceptionally(e);
                    }
                });
        return whole;
    }
}
