package io.trireme.node.kubelet.deviceplugin;

import io.trireme.api.names.Names;
import io.trireme.api.text.GoText;
import io.trireme.common.io.Durable;
import io.trireme.node.kubelet.plugin.RegistrationException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The resources for which a plugin has ever registered, as empty files named {@code DOMAIN/NAME}.
 * Without them a pod would start without its devices while the plugin is away.
 */
final class KnownResources {
    private static final int COUNT_MAX = 256;

    private final Path directory;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    KnownResources(Path directory) {
        this.directory = directory;
    }

    void restore() {
        if (Files.notExists(directory)) {
            return;
        }
        try (var files = Files.walk(directory, 2)) {
            files.map(file -> directory.relativize(file).toString())
                    .filter(KnownResources::isExtended)
                    .forEach(names::add);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + directory, e);
        }
    }

    SortedSet<String> names() {
        return new TreeSet<>(names);
    }

    void add(String name) {
        if (names.contains(name)) {
            return;
        }
        if (!isExtended(name)) {
            throw new RegistrationException(
                    "the ResourceName " + GoText.quoted(name) + " is invalid");
        }
        if (names.size() >= COUNT_MAX) {
            throw new RegistrationException(
                    "the limit of " + COUNT_MAX + " resources in " + directory + " is reached");
        }
        Path file = directory.resolve(name);
        try {
            Durable.createDirectories(file.getParent());
            Durable.sync(Files.writeString(file, ""));
            Durable.sync(file.getParent());
        } catch (IOException e) {
            throw new RegistrationException("cannot record the resource: " + e);
        }
        names.add(name);
    }

    private static boolean isExtended(String name) {
        return name.contains("/")
                && !name.contains("kubernetes.io/")
                && !name.startsWith("requests.")
                && Names.qualifiedName("requests." + name).isEmpty();
    }
}
