package io.trireme.machine.cluster;

import io.trireme.common.io.Durable;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.pki.ClusterPki.ClientFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.regex.Pattern;

/** Writes a kubeconfig that holds its certificates, so that it can be moved and mailed. */
final class Kubeconfig {
    /** Tells a kubeconfig of ours from one that people care for. */
    private static final String USER = "trireme-admin";

    /** The beginning of a cluster or a user. A context has these keys with a name as the value. */
    private static final Pattern ENTRY = Pattern.compile("(?m)\\b(cluster|user)\"?:\\h*($|[{#])");

    private Kubeconfig() {}

    /**
     * Writes the file.
     *
     * @throws ConfigException if what is there was written by somebody else
     */
    static void write(Path file, HostPort server, ClientFiles client) throws IOException {
        requireOurs(file);
        if (isShared(file)) {
            if (Files.readString(file).contains(base64(client.certificate()))) {
                return;
            }
            throw new ConfigException(
                    file
                            + " needs new credentials, but also has other users or clusters, which would be lost; choose another file with --kubeconfig");
        }
        Files.createDirectories(file.getParent());
        String text =
                """
                apiVersion: v1
                kind: Config
                clusters:
                - name: trireme
                  cluster:
                    server: https://%s
                    certificate-authority-data: %s
                users:
                - name: trireme-admin
                  user:
                    client-certificate-data: %s
                    client-key-data: %s
                contexts:
                - name: trireme
                  context:
                    cluster: trireme
                    user: trireme-admin
                current-context: trireme
                """
                        .formatted(
                                server,
                                base64(client.ca()),
                                base64(client.certificate()),
                                base64(client.key()));
        Durable.write(
                file,
                text,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /**
     * @throws ConfigException if the file is there and was written by somebody else
     */
    static void requireOurs(Path file) {
        try {
            if (!Files.exists(file) || Files.readString(file).contains(USER)) {
                return;
            }
        } catch (IOException e) {
            throw new ConfigException(file + " cannot be read: " + e.getMessage(), e);
        }
        throw new ConfigException(
                file
                        + " already exists and was not written by `trireme up`; choose"
                        + " another file with --kubeconfig");
    }

    /** Deletes the file if it leads to the cluster of this authority; leaves any other alone. */
    static void deleteIfOf(Path file, Path ca) throws IOException {
        if (Files.exists(file)
                && Files.exists(ca)
                && !isShared(file)
                && Files.readString(file).contains(": " + base64(ca) + "\n")) {
            Files.delete(file);
        }
    }

    /** Whether somebody has added or merged entries, whose keys may exist nowhere else. */
    private static boolean isShared(Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        return ENTRY.matcher(text).results().count() > 2;
    }

    private static String base64(Path file) throws IOException {
        return Base64.getEncoder()
                .encodeToString(Pem.readText(file).getBytes(StandardCharsets.UTF_8));
    }
}
