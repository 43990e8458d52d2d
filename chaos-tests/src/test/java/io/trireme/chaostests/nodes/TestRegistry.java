package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import io.trireme.chaostests.cluster.RunningCommand;

import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A real registry with TLS and the user {@code ci}, on the nodes' gateway.
 *
 * @param directory in the cluster's directory. It gets the registry's data and its {@code tls.crt}
 */
record TestRegistry(RealNodes nodes, Path directory, String address, String password) {
    /** In the cluster's own network namespace, so its ports are free. */
    static final String HOST = "172.30.0.11";

    RunningCommand start() throws IOException, InterruptedException {
        AddOns.certify(directory, "IP:" + HOST);
        Files.writeString(
                directory.resolve("users"),
                "ci:" + OpenBSDBCrypt.generate(password.toCharArray(), new byte[16], 4));
        Path config =
                Files.writeString(
                        directory.resolve("registry.yaml"),
                        """
                        version: 0.1
                        storage: {filesystem: {rootdirectory: %1$s/data}}
                        auth: {htpasswd: {realm: test, path: %1$s/users}}
                        http: {addr: '%2$s', tls: {certificate: %1$s/tls.crt, key: %1$s/tls.key}}
                        """
                                .formatted(directory, address));
        return nodes.onGateway()
                .start(AddOns.require("docker-registry", "Debian"), "serve", config.toString());
    }

    /**
     * Pushes the image of the directory's {@code app.tar}, and returns its digest. node-1 must
     * trust the registry. It pushes from a namespace of containerd that pods do not use.
     */
    String push(String image) throws IOException, InterruptedException {
        await().until(() -> nodes.onGateway().output("ss", "-ltn").contains(address));
        String script =
                """
                cd "$0" && ctr images import --all-platforms --no-unpack app.tar >&2
                ctr images push --user "ci:$2" --hosts-dir ../certs.d "$1" >&2
                ctr images list "name==\\"$1\\"" | grep -o 'sha256:[0-9a-f]*'
                """;
        return nodes.on("node-1")
                .output("sh", "-ec", script, directory.toString(), image, password);
    }

    /** Creates or replaces a pull secret of the user, for a pattern of registries. */
    static void createSecret(TestNamespace namespace, String name, String server, String password)
            throws IOException, InterruptedException {
        namespace.kubectl("delete", "secret", name, "--ignore-not-found");
        namespace.kubectl(
                "create",
                "secret",
                "docker-registry",
                name,
                "--docker-server=" + server,
                "--docker-username=ci",
                "--docker-password=" + password);
    }
}
