package io.trireme.deploy.embedded;

import io.trireme.config.CertificateNames;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options of the container image. They are environment variables, because every CI system can
 * give those to a service.
 *
 * @param server the address in the kubeconfig
 * @param settings in the form that {@code trireme server} takes
 */
record ContainerOptions(
        int nodes,
        HostPort bind,
        HostPort server,
        Path kubeconfig,
        Optional<Integer> kubeconfigPort,
        List<String> settings) {
    static final String HELP =
            """
            Runs an empty Kubernetes control plane with hollow nodes, and writes a kubeconfig when it is ready.

            Environment variables:
              TRIREME_NODES            0 to 100 hollow nodes (default: 3)
              TRIREME_BIND             where the API server listens (default: 0.0.0.0:6443)
              TRIREME_SERVER           its address in the kubeconfig (default: https://127.0.0.1:6443)
              TRIREME_KUBECONFIG       the file to write (default: /tmp/kubeconfig)
              TRIREME_KUBECONFIG_PORT  a port that gives the kubeconfig to anyone over HTTP (default: none)
              TRIREME_LOG_LEVEL        DEBUG, INFO, WARN or ERROR (default: WARN)

            Arguments of the form --KEY=VALUE set a server's configuration keys.
            """;

    private static final int NODES_MAX = 100;
    private static final int PORT_MAX = 65_535;

    /** A test serves its webhooks from the host or from another container. */
    private static final String PRIVATE_NETWORKS =
            "127.0.0.0/8,::1/128,10.0.0.0/8,172.16.0.0/12,192.168.0.0/16";

    /**
     * @throws ConfigException with the name of an invalid variable
     */
    static ContainerOptions parse(Map<String, String> environment, List<String> arguments) {
        HostPort bind =
                findAddress(environment, "TRIREME_BIND").orElse(new HostPort("0.0.0.0", 6443));
        if (bind.socketAddress().isUnresolved()) {
            throw new ConfigException(
                    "TRIREME_BIND is \"" + bind + "\", but that host name does not resolve");
        }
        if (arguments.stream().anyMatch(argument -> argument.startsWith("--api-bind="))) {
            throw new ConfigException("set TRIREME_BIND instead of --api-bind");
        }
        HostPort server = findAddress(environment, "TRIREME_SERVER").orElse(bind.reachedHere());
        return new ContainerOptions(
                findNumber(environment, "TRIREME_NODES", 0, NODES_MAX).orElse(3),
                bind,
                server,
                Path.of(find(environment, "TRIREME_KUBECONFIG").orElse("/tmp/kubeconfig"))
                        .toAbsolutePath(),
                findNumber(environment, "TRIREME_KUBECONFIG_PORT", 1, PORT_MAX),
                settings(arguments, server.host() + "," + bind.reachedHere().host()));
    }

    /** The last value of a key counts. The user's certificate names add to ours. */
    private static List<String> settings(List<String> arguments, String hosts) {
        String key = "--" + CertificateNames.KEY + "=";
        var settings =
                new ArrayList<>(List.of("--allowed-destinations=" + PRIVATE_NETWORKS, key + hosts));
        arguments.forEach(one -> settings.add(one.startsWith(key) ? one + "," + hosts : one));
        return List.copyOf(settings);
    }

    private static Optional<String> find(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name))
                .map(String::strip)
                .filter(text -> !text.isEmpty());
    }

    private static Optional<HostPort> findAddress(Map<String, String> environment, String name) {
        return find(environment, name).map(text -> address(name, text));
    }

    private static HostPort address(String name, String text) {
        var address = HostPort.parse(text).filter(parsed -> parsed.port() > 0);
        if (address.isEmpty()) {
            throw new ConfigException(
                    "%s is \"%s\", but must be HOST:PORT or https://HOST:PORT"
                            .formatted(name, text));
        }
        CertificateNames.requireValid("in " + name + ", the host", address.get().host());
        return address.get();
    }

    private static Optional<Integer> findNumber(
            Map<String, String> environment, String name, int min, int max) {
        return find(environment, name).map(text -> number(name, text, min, max));
    }

    private static int number(String name, String text, int min, int max) {
        int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        if (number < min || number > max) {
            throw new ConfigException(
                    "%s is \"%s\", but must be a number from %d to %d"
                            .formatted(name, text, min, max));
        }
        return number;
    }
}
