package io.trireme.deploy.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;

import io.trireme.apiserver.http.ServerStartException;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigText;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.UserCertificate;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.join.KubeconfigText;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.DiskFullException;

import org.slf4j.bridge.SLF4JBridgeHandler;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The entry point of the container image: an {@link EmbeddedControlPlane} that runs until a signal
 * or a fault.
 */
final class ContainerMain {
    /** A wrong configuration, as for {@code trireme server}. */
    private static final int EXIT_CONFIG = 78;

    private ContainerMain() {}

    static void main(String[] arguments) throws InterruptedException {
        if (Stream.of(arguments).anyMatch(Set.of("help", "--help", "-h")::contains)) {
            System.out.print(ContainerOptions.HELP);
            return;
        }
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        var exitCode = new CompletableFuture<Integer>();
        try {
            run(ContainerOptions.parse(System.getenv(), List.of(arguments)), exitCode);
            exitCode.complete(0);
        } catch (ConfigException e) {
            System.err.println("trireme: " + e.getMessage());
            exitCode.complete(EXIT_CONFIG);
        } catch (IOException | ServerStartException | DataFolderException | DiskFullException e) {
            System.err.println("trireme: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            System.err.print("trireme: " + Throwables.getStackTraceAsString(e));
        } finally {
            exitCode.complete(1);
        }
        System.exit(exitCode.join());
    }

    /**
     * Returns after a signal, when all files are deleted. A signal during the start ends the JVM at
     * once.
     */
    private static void run(ContainerOptions options, CompletableFuture<Integer> exitCode)
            throws IOException, InterruptedException {
        ContainerKubeconfig.requireWritable(
                Path.of(System.getProperty("java.io.tmpdir")), "the cluster's data");
        var kubeconfig = ContainerKubeconfig.prepare(options.kubeconfig());
        // The fabric8 client reads only RSA keys from a kubeconfig.
        var key = UserCertificate.generateKeyInBackground();

        try (var controlPlane =
                        EmbeddedControlPlane.open(
                                ContainerMain::writeCluster,
                                options.settings(),
                                Optional.of(options.bind()));
                kubeconfig) {
            controlPlane.addHollowNodes(options.nodes());
            String text = kubeconfigText(controlPlane, "https://" + options.server(), key.join());
            var stop = catchSignal(exitCode);
            kubeconfig.publish(
                    text,
                    options.kubeconfigPort()
                            .map(port -> new InetSocketAddress(options.bind().host(), port)));
            System.out.println(
                    "Ready at https://"
                            + options.server()
                            + ". The kubeconfig is "
                            + options.kubeconfig()
                            + ".");
            if (CompletableFuture.anyOf(stop, controlPlane.fault()).join()
                    instanceof Throwable fault) {
                throw new IOException("the control plane stopped: " + fault.getMessage(), fault);
            }
        }
    }

    /**
     * Completes on SIGTERM or SIGINT. The JVM then waits for the exit code; its own, 143, looks
     * like a failure.
     */
    private static CompletableFuture<Void> catchSignal(CompletableFuture<Integer> exitCode) {
        var signal = new CompletableFuture<Void>();
        Runnable shutdown =
                () -> {
                    signal.complete(null);
                    Runtime.getRuntime().halt(exitCode.join());
                };
        Runtime.getRuntime().addShutdownHook(new Thread(shutdown, "shutdown"));
        return signal;
    }

    /** Leaves out RSA keys and the etcd API, which slow the start. */
    static LocalCluster writeCluster(Path folder) throws IOException {
        ClusterPki.createWithoutRsa(folder.resolve("pki"), Instant.now());
        var cluster = LocalCluster.forThisProcess(folder, 1);
        Path file = cluster.configurationFile(cluster.layout().servers().getFirst().name());
        Files.writeString(
                file, ConfigText.read(file).remove("etcd-bind").remove("etcd-members").text());
        return cluster;
    }

    static String kubeconfigText(EmbeddedControlPlane controlPlane, String server, KeyPair key)
            throws IOException {
        var admin =
                UserCertificate.issue(
                        controlPlane.ca().getParent(),
                        ClusterPki.adminSubject(),
                        key,
                        Instant.now(),
                        Duration.ofDays(365));
        return new KubeconfigText(server, Files.readAllBytes(controlPlane.ca()))
                .withCertificate(
                        "admin", admin.certificate().getBytes(UTF_8), admin.key().getBytes(UTF_8));
    }
}
