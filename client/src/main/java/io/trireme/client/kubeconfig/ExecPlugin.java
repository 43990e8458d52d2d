package io.trireme.client.kubeconfig;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.api.io.KubeconfigContext.Identity;
import io.trireme.common.pem.Pem;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A credential plugin of {@code client.authentication.k8s.io}. It has no timeout, because it may
 * wait for a person to log in.
 */
final class ExecPlugin {
    private static final String V1 = "client.authentication.k8s.io/v1";
    private static final String V1_BETA = "client.authentication.k8s.io/v1beta1";
    private static final String KIND = "ExecCredential";
    private static final int OUTPUT_BYTES_MAX = 1 << 20;

    private final KubeconfigContext context;
    private final JsonNode exec;
    private final String command;
    private final String version;
    private final String mode;

    /** A token, a certificate or both. */
    record Result(Optional<String> token, Optional<Identity> identity, Instant expiration) {}

    ExecPlugin(KubeconfigContext context) {
        this.context = context;
        this.exec = context.user().path("exec");
        this.command =
                findText(exec, "command")
                        .orElseThrow(() -> new IllegalArgumentException("exec.command is missing"));
        this.version = exec.path("apiVersion").asString("");
        this.mode =
                findText(exec, "interactiveMode").orElse(version.equals(V1) ? "" : "IfAvailable");
        if (!List.of(V1, V1_BETA).contains(version)) {
            throw new IllegalArgumentException("exec.apiVersion must be " + V1 + " or " + V1_BETA);
        }
        if (!List.of("Never", "IfAvailable", "Always").contains(mode)) {
            throw new IllegalArgumentException(
                    "exec.interactiveMode must be Never, IfAvailable or Always");
        }
    }

    Result run() throws IOException, InterruptedException {
        Process process = start();
        try (var out = process.getInputStream()) {
            process.getOutputStream().close();
            byte[] output = out.readNBytes(OUTPUT_BYTES_MAX);
            if (output.length == OUTPUT_BYTES_MAX) {
                throw failure("printed 1 MiB or more");
            }
            if (process.waitFor() != 0) {
                throw failure("exited with code " + process.exitValue());
            }
            return parse(JsonMapper.shared().readTree(output));
        } catch (JacksonException _) {
            // The parser's message would quote the output, which may be a token.
            throw failure("did not print JSON");
        } catch (IllegalArgumentException | DateTimeParseException e) {
            throw failure("printed an invalid credential: " + e.getMessage());
        } finally {
            process.destroy();
        }
    }

    private Process start() throws IOException, InterruptedException {
        boolean interactive = !mode.equals("Never") && isInputATerminal();
        if (mode.equals("Always") && !interactive) {
            throw failure("needs a terminal, because its interactiveMode is Always");
        }
        var words = new ArrayList<String>();
        words.add(
                command.contains("/")
                        ? context.userFile().resolveSibling(command).toString()
                        : command);
        exec.path("args").forEach(word -> words.add(word.asString("")));
        var builder =
                new ProcessBuilder(words)
                        .redirectInput(interactive ? Redirect.INHERIT : Redirect.PIPE)
                        .redirectError(Redirect.INHERIT);
        try {
            for (JsonNode variable : exec.path("env")) {
                builder.environment()
                        .put(
                                variable.path("name").asString(""),
                                variable.path("value").asString(""));
            }
            builder.environment().put("KUBERNETES_EXEC_INFO", request(interactive));
            return builder.start();
        } catch (IOException | IllegalArgumentException e) {
            throw failure(
                    "cannot be started: "
                            + e.getMessage()
                            + findText(exec, "installHint").map("\n"::concat).orElse(""));
        }
    }

    /**
     * {@link System#console} cannot tell, because it is also null if only the output is redirected.
     */
    private static boolean isInputATerminal() throws IOException, InterruptedException {
        return new ProcessBuilder("/bin/sh", "-c", "test -t 0")
                        .redirectInput(Redirect.INHERIT)
                        .start()
                        .waitFor()
                == 0;
    }

    private String request(boolean interactive) throws IOException {
        ObjectNode request =
                JsonMapper.shared().createObjectNode().put("apiVersion", version).put("kind", KIND);
        ObjectNode spec = request.putObject("spec").put("interactive", interactive);
        if (exec.path("provideClusterInfo").asBoolean(false)) {
            ObjectNode cluster = spec.putObject("cluster").put("server", context.server());
            findText(context.cluster(), "tls-server-name")
                    .ifPresent(name -> cluster.put("tls-server-name", name));
            context.findCa().ifPresent(ca -> cluster.put("certificate-authority-data", ca));
            for (JsonNode extension : context.cluster().path("extensions")) {
                if (extension
                        .path("name")
                        .asString("")
                        .equals("client.authentication.k8s.io/exec")) {
                    cluster.set("config", extension.get("extension"));
                }
            }
        }
        return request.toString();
    }

    private Result parse(JsonNode response) throws IOException {
        if (!response.path("kind").asString("").equals(KIND)
                || !response.path("apiVersion").asString("").equals(version)) {
            throw failure("did not print an ExecCredential of " + version);
        }
        JsonNode status = response.path("status");
        Optional<String> token = findText(status, "token");
        Optional<String> certificate = findText(status, "clientCertificateData");
        Optional<String> key = findText(status, "clientKeyData");
        if (certificate.isPresent() != key.isPresent() || (token.isEmpty() && key.isEmpty())) {
            throw failure("must print a token, or a certificate with its key");
        }
        return new Result(
                token,
                certificate.map(pem ->
                        new Identity(
                                Pem.certificates(pem.getBytes(UTF_8)),
                                Pem.privateKey(key.get().getBytes(UTF_8)))),
                findText(status, "expirationTimestamp").map(Instant::parse).orElse(Instant.MAX));
    }

    private static Optional<String> findText(JsonNode object, String field) {
        return Optional.of(object.path(field).asString("").strip()).filter(text -> !text.isEmpty());
    }

    private IOException failure(String what) {
        return new IOException("the kubeconfig's exec plugin " + command + " " + what);
    }
}
