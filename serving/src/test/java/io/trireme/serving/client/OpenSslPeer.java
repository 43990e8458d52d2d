package io.trireme.serving.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Certificates and a TLS server from OpenSSL, which can do what the JDK and Bouncy Castle refuse.
 */
public final class OpenSslPeer implements AutoCloseable {
    /** What cert-manager issues for kubebuilder's scaffold. */
    public static final String KUBEBUILDER =
            "-subj / -addext subjectAltName=critical,DNS:hook.ns.svc,IP:127.0.0.1"
                    + " -addext basicConstraints=critical,CA:FALSE"
                    + " -addext keyUsage=critical,digitalSignature,keyEncipherment";

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    public OpenSslPeer(Path directory) {
        this.directory = directory;
    }

    /** Writes {@code NAME.crt} and {@code NAME.key} with {@code openssl req}; returns the first. */
    public Path issue(String name, String options) throws IOException, InterruptedException {
        String key =
                options.matches(".*-(new)?key .*")
                        ? ""
                        : "-newkey ec -pkeyopt ec_paramgen_curve:P-256";
        run(
                "req -x509 -config /dev/null -nodes -keyout %s.key -out %s.crt %s %s"
                        .formatted(name, name, key, options));
        return directory.resolve(name + ".crt");
    }

    void run(String arguments) throws IOException, InterruptedException {
        var process = start(arguments);
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    /** Answers each GET with a page that describes the session; returns the port. */
    public int serve(String name, String options) throws IOException {
        return port(listen(name, "-www " + options));
    }

    /** Sends a response to the first client; returns the port. */
    public int serveOnce(String name, String response) throws IOException {
        var server = listen(name, "");
        server.getOutputStream().write(response.getBytes(UTF_8));
        server.getOutputStream().flush();
        return port(server);
    }

    private Process listen(String name, String options) throws IOException {
        return start(
                "s_server -accept 127.0.0.1:0 -cert %s.crt -key %s.key %s"
                        .formatted(name, name, options));
    }

    private static int port(Process server) throws IOException {
        var output = new StringBuilder();
        for (String line; (line = server.inputReader(UTF_8).readLine()) != null; ) {
            if (line.startsWith("ACCEPT ")) {
                return Integer.parseInt(line.substring(line.lastIndexOf(':') + 1));
            }
            output.append(line).append('\n');
        }
        throw new IOException("openssl s_server exited: " + output);
    }

    private Process start(String arguments) throws IOException {
        var builder = new ProcessBuilder(("openssl " + arguments).strip().split(" +", -1));
        try {
            processes.add(builder.directory(directory.toFile()).redirectErrorStream(true).start());
        } catch (IOException e) {
            throw new IOException("install OpenSSL 3 (the package openssl)", e);
        }
        return processes.getLast();
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
