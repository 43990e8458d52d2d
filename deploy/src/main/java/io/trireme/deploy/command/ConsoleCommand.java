package io.trireme.deploy.command;

import io.trireme.deploy.cluster.ClusterLayout;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.CommandHint;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.console.ConsoleProxy;
import io.trireme.deploy.console.ProxyAccess;
import io.trireme.deploy.console.Upstreams;
import io.trireme.deploy.install.MachineFiles;
import io.trireme.deploy.pki.ApiAccess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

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

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description =
                    "use this kubeconfig's current context (default: the first that exists of"
                            + " KUBECONFIG, the local cluster, /etc/trireme/admin.kubeconfig and"
                            + " ~/.kube/config)")
    private Optional<Path> kubeconfig = Optional.empty();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "use the local cluster in this directory")
    private Optional<Path> directory = Optional.empty();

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
        if (kubeconfig.isPresent() && directory.isPresent()) {
            throw wrongUse("give --dir or --kubeconfig, not both");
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
        var place = ClusterOptions.place(directory, Optional.empty());
        Optional<Path> named = directory.isPresent() ? Optional.empty() : namedKubeconfig();
        if (directory.isPresent() || (named.isEmpty() && hasCluster(place))) {
            var local = LocalCluster.require(place);
            return ofLocal(local, ApiAccess.of(local.layout().balancer(), local.admin()), others);
        }
        Path file = named.orElseGet(ConsoleCommand::usualKubeconfig);
        var access = ApiAccess.ofKubeconfig(file);
        // `up` suggests a KUBECONFIG that names its own cluster.
        if (hasCluster(place)) {
            var local = LocalCluster.require(place);
            if (access.server().equals(URI.create("https://" + local.layout().balancer()))) {
                return ofLocal(local, access, others);
            }
        }
        return new Upstreams(access, others, true);
    }

    /** With real nodes, the addresses that servers report exist only in the cluster's network. */
    private static Upstreams ofLocal(LocalCluster local, ApiAccess access, List<URI> others) {
        var own = local.layout().servers().stream().map(one -> URI.create("https://" + one.api()));
        return new Upstreams(access, Stream.concat(own, others.stream()).toList(), false);
    }

    private static boolean hasCluster(LocalCluster.Place place) throws IOException {
        return Files.isReadable(place.folder()) && ClusterLayout.find(place.folder()).isPresent();
    }

    private Optional<Path> namedKubeconfig() {
        List<Path> listed =
                Stream.of(System.getenv().getOrDefault("KUBECONFIG", "").split(File.pathSeparator))
                        .filter(name -> !name.isBlank())
                        .map(Path::of)
                        .toList();
        return kubeconfig
                .or(() -> listed.stream().filter(Files::exists).findFirst())
                .or(() -> listed.stream().findFirst());
    }

    private static Path usualKubeconfig() {
        return Stream.of(
                        MachineFiles.SYSTEM.adminKubeconfig(),
                        Path.of(System.getProperty("user.home"), ".kube", "config"))
                .filter(Files::isReadable)
                .findFirst()
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "no cluster was found; give --kubeconfig, or create one with: "
                                                + CommandHint.of("up")));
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
