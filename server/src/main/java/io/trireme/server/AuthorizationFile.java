package io.trireme.server;

import io.trireme.apiserver.authorization.AuthorizationConfig;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.reload.ReloadedFile;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The file that the key {@code authorization-config} names. Owns the thread that reloads it. */
final class AuthorizationFile implements AutoCloseable {
    private final ReloadedFile file;
    private final AuthorizationConfig initial;
    private Optional<Thread> thread = Optional.empty();

    /**
     * @throws ConfigException the file cannot be read, or is invalid
     */
    AuthorizationFile(Optional<Path> path, LabelledMetrics metrics) {
        file = new ReloadedFile("authorization", path, metrics);
        initial = path.map(this::readInitial).orElse(AuthorizationConfig.DEFAULT);
    }

    /** As the constructor and {@link #initial}. */
    static AuthorizationConfig read(Optional<Path> path) {
        return new AuthorizationFile(path, new LabelledMetrics()).initial;
    }

    private AuthorizationConfig readInitial(Path path) {
        String name = "the authorization-config " + path;
        try {
            return AuthorizationConfig.parse(file.read());
        } catch (NoSuchFileException e) {
            throw new ConfigException(name + " does not exist", e);
        } catch (IOException e) {
            throw new ConfigException(name + " cannot be read: " + e, e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(name + " is invalid: " + e.getMessage(), e);
        }
    }

    /** The chain at the start; the default one if there is no file. */
    AuthorizationConfig initial() {
        return initial;
    }

    /** Passes on each valid change of the file, within a second. */
    void follow(Consumer<AuthorizationConfig> target) {
        if (file.isConfigured()) {
            thread =
                    Optional.of(
                            Thread.ofVirtual()
                                    .name("authorization-config")
                                    .start(() -> ReloadedFile.repeat(() -> poll(target))));
        }
    }

    void poll(Consumer<AuthorizationConfig> target) throws InterruptedException {
        file.poll(content -> {
            var changed = AuthorizationConfig.parse(content);
            if (!hasSameBuiltIns(changed)) {
                throw new IllegalArgumentException(
                        "adding or removing an authorizer that is no webhook needs a restart");
            }
            target.accept(changed);
        });
    }

    /** As in Kubernetes: a half-written file must not lock out the nodes. */
    private boolean hasSameBuiltIns(AuthorizationConfig other) {
        return Stream.of(AuthorizationConfig.BuiltIn.values())
                .allMatch(one ->
                        initial.authorizers().contains(one) == other.authorizers().contains(one));
    }

    /** Whether {@link #switchTo} can take this valid file. */
    boolean canSwitchTo(Optional<Path> other) {
        return file.isConfigured() && other.isPresent() && hasSameBuiltIns(read(other));
    }

    void switchTo(Path other) {
        file.switchTo(other);
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
