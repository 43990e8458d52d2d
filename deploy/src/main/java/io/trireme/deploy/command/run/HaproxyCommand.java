package io.trireme.deploy.command.run;

import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.config.ConfigException;
import io.trireme.controllers.loadbalancer.AddressPool;
import io.trireme.controllers.loadbalancer.HaproxyProvider;
import io.trireme.controllers.loadbalancer.LoadBalancerController;
import io.trireme.deploy.command.CertificateKubeconfig;
import io.trireme.deploy.command.Foreground;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** Runs the load balancer controller for an HAProxy in the foreground. */
@Command(
        name = "haproxy",
        description =
                "Configures this machine's HAProxy for the LoadBalancer Services of one class.",
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class HaproxyCommand implements Callable<Integer> {
    private static final Logger log = LoggerFactory.getLogger(HaproxyCommand.class);

    @Option(
            names = "--kubeconfig",
            required = true,
            paramLabel = "FILE",
            description = "with a client certificate, as `trireme kubeconfig` prints it")
    private Path kubeconfig;

    @Option(
            names = "--pool",
            required = true,
            split = ",",
            paramLabel = "RANGE",
            description = "addresses of this machine to give to Services, as in load-balancer-pool")
    private List<String> pool = List.of();

    @Option(
            names = "--class",
            paramLabel = "NAME",
            description = "the loadBalancerClass to serve (default: ${DEFAULT-VALUE})")
    private String loadBalancerClass = "trireme.io/haproxy";

    @Option(
            names = "--config-dir",
            paramLabel = "DIR",
            description = "a directory that HAProxy loads with -f (default: ${DEFAULT-VALUE})")
    private Path directory = Path.of("/etc/haproxy/trireme");

    @Option(
            names = "--master-socket",
            paramLabel = "FILE",
            description = "the socket of HAProxy's option -S (default: ${DEFAULT-VALUE})")
    private Path masterSocket = Path.of("/run/haproxy-master.sock");

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            var provider = HaproxyProvider.open(AddressPool.parse(pool), directory, masterSocket);
            try (var transport = new HttpTransport(CertificateKubeconfig.read(kubeconfig))) {
                var controller =
                        LoadBalancerController.open(
                                new ApiClient(transport), loadBalancerClass, provider);
                log.atInfo()
                        .addKeyValue("class", loadBalancerClass)
                        .log("HAProxy controller started");
                Foreground.run(controller);
            }
            return 0;
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }
}
