package io.trireme.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.stream.Collectors.toSet;

import io.trireme.apiserver.authorization.AuthorizationConfig;
import io.trireme.apiserver.authorization.AuthorizationConfig.BuiltIn;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

final class AuthorizationFileTest {
    @TempDir Path directory;

    private static String error(Path file) {
        return assertThrows(ConfigException.class, () -> AuthorizationFile.read(Optional.of(file)))
                .getMessage();
    }

    @Test
    void fileOrdersTheAuthorizers() throws IOException {
        var file =
                Files.writeString(
                        directory.resolve("authorization.yaml"),
                        """
                        apiVersion: apiserver.config.k8s.io/v1
                        kind: AuthorizationConfiguration
                        authorizers: [{type: RBAC, name: rbac}, {type: Node, name: node}]
                        """);

        assertEquals(
                List.of(BuiltIn.RBAC, BuiltIn.NODE),
                AuthorizationFile.read(Optional.of(file)).authorizers());
    }

    @Test
    void missingOrEmptyFileIsNamed() throws IOException {
        var file = directory.resolve("authorization.yaml");
        assertEquals("the authorization-config " + file + " does not exist", error(file));

        String empty = error(Files.createFile(file));
        assertTrue(empty.startsWith("the authorization-config " + file + " is invalid: "), empty);
    }

    @Test
    void changedFileIsAppliedUnlessItIsInvalidOrDropsABuiltInAuthorizer() throws Exception {
        var path = write("a.yaml", "Node", "RBAC");
        var metrics = new LabelledMetrics();
        var applied = new ArrayList<AuthorizationConfig>();
        try (var file = new AuthorizationFile(Optional.of(path), metrics)) {
            file.poll(applied::add);
            write("a.yaml", "RBAC");
            file.poll(applied::add);
            Files.writeString(path, "authorizers: [");
            file.poll(applied::add);
            file.poll(applied::add);
            assertEquals(List.of(), applied);

            write("a.yaml", "RBAC", "Node");
            file.poll(applied::add);
        }

        assertEquals(
                List.of(new AuthorizationConfig(List.of(BuiltIn.RBAC, BuiltIn.NODE))), applied);
        String name = "apiserver_authorization_config_controller_automatic_reloads_total";
        assertEquals(
                Set.of(name + "{status=\"failure\"} 2", name + "{status=\"success\"} 1"),
                PrometheusText.of(metrics)
                        .lines()
                        .filter(line -> line.startsWith(name))
                        .collect(toSet()));
    }

    @Test
    void otherFileIsAppliedEvenIfItsContentIsTheSame() throws Exception {
        var path = write("a.yaml", "Node", "RBAC");
        var other = write("b.yaml", "Node", "RBAC");
        var applied = new LinkedBlockingQueue<AuthorizationConfig>();
        try (var file = new AuthorizationFile(Optional.of(path), new LabelledMetrics())) {
            assertFalse(file.canSwitchTo(Optional.of(write("c.yaml", "RBAC"))));
            assertFalse(file.canSwitchTo(Optional.empty()));
            assertTrue(file.canSwitchTo(Optional.of(other)));

            file.switchTo(other);
            file.follow(applied::add);

            assertEquals(AuthorizationConfig.DEFAULT, applied.poll(2, TimeUnit.MINUTES));
        }
    }

    private Path write(String name, String... types) throws IOException {
        var text =
                new StringBuilder(
                        "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers:\n");
        for (String type : types) {
            text.append("- {type: %s, name: %s}\n".formatted(type, type.toLowerCase(Locale.ROOT)));
        }
        return Files.writeString(directory.resolve(name), text);
    }
}
