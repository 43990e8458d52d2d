package io.trireme.deploy;

import io.trireme.deploy.command.ClusterOptions;
import io.trireme.machine.cluster.LocalCluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The program that {@code build/train} runs for {@code up}. An AOT cache records a single JVM, so
 * this one goes on with the commands that should start fast too.
 */
public final class CommandTraining {
    private CommandTraining() {}

    /** Takes the arguments of {@code up}, with {@code --dir}, and exits with its code. */
    public static void main(String[] up) throws IOException {
        int code = Trireme.execute(up);
        if (code == 0) {
            String directory = up[List.of(up).indexOf("--dir") + 1];
            var cluster =
                    LocalCluster.require(
                            ClusterOptions.place(
                                    Optional.of(Path.of(directory)), Optional.empty()));
            Path server = cluster.configurationFile(cluster.layout().servers().getFirst().name());
            // Builds every command, and so loads its classes.
            Trireme.execute("help", "up");
            Trireme.execute("--help");
            Trireme.execute("status", "--help");
            // Each way to name a cluster loads other classes.
            Trireme.execute("status", "--dir", directory);
            Trireme.execute("status", "--config", server.toString());
            Trireme.execute(
                    "status", "--kubeconfig", cluster.kubeconfig().toString(), "-o", "json");
        }
        System.exit(code);
    }
}
