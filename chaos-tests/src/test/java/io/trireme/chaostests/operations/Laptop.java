package io.trireme.chaostests.operations;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A package's files, and a user without root who has an empty home and a kubeconfig with an exec
 * plugin.
 */
final class Laptop {
    private static final String INSTALL =
            """
            cd "$1"
            mkdir -p package/bin package/lib
            mkdir -m 777 home
            cp "$2/deploy/packaging/trireme" package/bin
            cp -p "$2/deploy/packaging/launch.sh" "$2"/deploy/target/dist/lib/*.jar package/lib
                cache=$2/deploy/target/dist/aot/command.aot
                [ ! -f "$cache" ] || install -D "$cache" package/lib/aot/command.aot
            as=
            [ "$(id -u)" != 0 ] || as='setpriv --reuid=65534 --regid=65534 --clear-groups'
            if $as test -x "$3/bin/java"; then ln -s "$3" package/runtime; else cp -R "$3/." package/runtime; fi
            echo '#!/bin/sh
            cd "$HOME" && exec '"$as"' bash ../package/bin/trireme "$@"' >trireme
            chmod +x trireme login
            chmod -R a+rX .
            """;

    private Laptop() {}

    /** Returns the user's {@code trireme}, which runs in {@code home} below the directory. */
    static TriremeScript install(Path directory, RunningCluster cluster, String token)
            throws IOException, InterruptedException {
        Files.copy(cluster.admin().ca(), directory.resolve("ca.crt"));
        Files.writeString(directory.resolve("login"), login(token));
        Path kubeconfig = Files.writeString(directory.resolve("kubeconfig"), kubeconfig(cluster));
        String checkout = TriremeScript.require().script().getParent().toString();
        var command =
                List.of(
                        "bash",
                        "-euc",
                        INSTALL,
                        "install",
                        directory.toString(),
                        checkout,
                        System.getProperty("java.home"));
        try (var running = RunningCommand.start(command, Map.of(), "")) {
            running.await(Duration.ofMinutes(3)).requireSuccess();
        }
        return new TriremeScript(
                directory.resolve("trireme"),
                Map.of(
                        "HOME",
                        directory.resolve("home").toString(),
                        "KUBECONFIG",
                        kubeconfig.toString()));
    }

    private static String login(String token) {
        return """
        #!/bin/sh
        echo '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"%s"}}'
        """
                .formatted(token);
    }

    private static String kubeconfig(RunningCluster cluster) throws IOException {
        return """
        current-context: balancer
        contexts:
        - {name: balancer, context: {cluster: balancer, user: me}}
        - {name: server-2, context: {cluster: server-2, user: me}}
        clusters:
        - {name: balancer, cluster: {server: "%s", certificate-authority: ca.crt}}
        - {name: server-2, cluster: {server: "%s", certificate-authority: ca.crt}}
        users:
        - name: me
          user:
            exec: {apiVersion: client.authentication.k8s.io/v1, command: ./login, interactiveMode: Never}
        """
                .formatted(cluster.balancer(), cluster.apiAddress("server-2"));
    }
}
