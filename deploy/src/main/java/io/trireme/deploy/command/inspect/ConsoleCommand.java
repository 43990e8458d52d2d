package io.trireme.deploy.command.inspect;

import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.Foreground;
import io.trireme.deploy.command.OwnCluster;
import io.trireme.server.console.ConsoleProxy;
import io.trireme.server.console.ProxyAccess;
import io.trireme.server.console.Upstreams;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Serves the console on loopback with a kubeconfig's credentials, until it is interrupted. */
@Command(
        name = "console",
        description = {
            "Opens the console in a browser: health, servers, leaders and nodes, live.",
            "It listens on loopback until interrupted, reads with your kubeconfig's rights, and",
            "moves to another server when one fails."
        },
        mixinStandardHelpOptions = true)
public final class ConsoleCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Mixin private ClusterTarget cluster;

    @Option(
            names = "--server",
            paramLabel = "URL",
            description = "another server to try if the kubeconfig's is down at the start")
    private List<String> servers = List.of();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "the port to listen on (default: any free one)")
    private int port;

    @Option(names = "--no-browser", description = "only print the URL")
    private boolean noBrowser;

    @Option(
            names = "--require-code",
            description = "ask for the access code even if the browser runs as your own user")
    private boolean requireCode;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (port < 0 || port > 65_535) {
            throw wrongUse("--port must be from 0 to 65535, not " + port);
        }

        var upstreams = upstreams();
        upstreams.connect();
        var access = new ProxyAccess(new SecureRandom(), requireCode);
        var proxy = ConsoleProxy.open(port, upstreams, access);
        var out = spec.commandLine().getOut();
        out.println("Console:     " + proxy.url());
        out.println(
                "Access code: "
                        + access.code()
                        + (access.trustsOwnUser() ? " (for a browser of another user)" : ""));
        out.println("Press Ctrl-C to stop.");
        out.flush();
        if (!noBrowser) {
            openBrowser(proxy.url());
        }
        Foreground.run(proxy);
        return 0;
    }

    private Upstreams upstreams() throws IOException {
        var others = new ArrayList<URI>();
        for (String server : servers) {
            others.add(
                    Upstreams.findAddress(server)
                            .orElseThrow(() -> wrongUse("--server must be https://HOST:PORT")));
        }
        cluster.preferKubeconfig();
        // With real nodes, the addresses that servers report exist only in the cluster's network.
        Optional<OwnCluster> local = cluster.findOwn().filter(OwnCluster.Local.class::isInstance);
        local.ifPresent(own -> own.advertised().forEach(api -> others.add(api.url())));
        return new Upstreams(cluster.endpoint(), others, local.isEmpty());
    }

    private void openBrowser(URI url) {
        boolean mac = System.getProperty("os.name").startsWith("Mac");
        if (!mac && System.getenv("DISPLAY") == null && System.getenv("WAYLAND_DISPLAY") == null) {
            return;
        }
        try {
            new ProcessBuilder(mac ? "open" : "xdg-open", url.toString())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            spec.commandLine()
                    .getErr()
                    .println("trireme: open the URL yourself: " + e.getMessage());
        }
    }

    private ParameterException wrongUse(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
