package io.trireme.server;

import io.trireme.apiserver.authorization.AuthorizationConfig;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** The file that the key {@code authorization-config} names. */
final class AuthorizationFile {
    private AuthorizationFile() {}

    /**
     * Returns the default chain if there is no file.
     *
     * @throws ConfigException the file cannot be read, or is invalid
     */
    static AuthorizationConfig read(Optional<Path> file) {
        if (file.isEmpty()) {
            return AuthorizationConfig.DEFAULT;
        }
        String name = "the authorization-config " + file.get();
        try {
            return AuthorizationConfig.parse(Files.readAllBytes(file.get()));
        } catch (NoSuchFileException e) {
            throw new ConfigException(name + " does not exist", e);
        } catch (IOException e) {
            throw new ConfigException(name + " cannot be read: " + e, e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(name + " is invalid: " + e.getMessage(), e);
        }
    }
}
