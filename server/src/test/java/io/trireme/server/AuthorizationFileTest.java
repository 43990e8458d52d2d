package io.trireme.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.authorization.AuthorizationConfig.BuiltIn;
import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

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
}
