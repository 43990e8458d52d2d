package io.trireme.deploy.embedded;

import com.google.common.base.Throwables;

import io.trireme.apiserver.http.ServerStartException;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.join.KubeconfigText;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.DiskFullException;

import org.slf4j.bridge.SLF4JBridgeHandler;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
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
        var stop = new CompletableFuture<Void>();
        var exitCode = new CompletableFuture<Integer>();
        Runnable shutdown =
                () -> {
                    stop.complete(null);
                    // The JVM's own code after SIGTERM is 143, which looks like a failure.
                    Runtime.getRuntime().halt(exitCode.join());
                };
        Runtime.getRuntime().addShutdownHook(new Thread(shutdown, "shutdown"));
        try {
            run(ContainerOptions.parse(System.getenv(), List.of(arguments)), stop);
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

    /** Returns after {@code stop} has completed and all files are deleted. */
    static void run(ContainerOptions options, CompletableFuture<?> stop)
            throws IOException, InterruptedException {
        ContainerKubeconfig.requireWritable(
                Path.of(System.getProperty("java.io.tmpdir")), "the cluster's data");
        var kubeconfig = ContainerKubeconfig.prepare(options.kubeconfig());
        var names = List.of(options.server().host(), options.bind().reachedHere().host());
        try (var controlPlane =
                        EmbeddedControlPlane.open(
                                options.settings(), Optional.of(options.bind()), names);
                kubeconfig) {
            controlPlane.addHollowNodes(options.nodes());
            String text =
                    new KubeconfigText(
                                    "https://" + options.server(),
                                    Files.readAllBytes(controlPlane.ca()))
                            .withCertificate(
                                    "admin",
                                    Files.readAllBytes(controlPlane.certificate()),
                                    Files.readAllBytes(controlPlane.key()));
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
}
