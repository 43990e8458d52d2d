package io.trireme.chaostests.machines;

import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.common.ports.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * What a {@link StoreCluster} needs to run workloads: hollow nodes, a balancer through which they
 * reach whichever server is ready, and a kubectl that does so too. All on this machine's loopback.
 */
public final class HollowNodes implements AutoCloseable {
    private static final Duration END_LIMIT = Duration.ofSeconds(10);

    private final TriremeScript trireme = TriremeScript.require();
    private final StoreCluster servers;
    private final Path folder;
    private final String balancer;
    private final List<RunningCommand> running = new CopyOnWriteArrayList<>();
    private final ExitHook atExit;

    private HollowNodes(StoreCluster servers, Path folder, String balancer) {
        this.servers = servers;
        this.folder = folder;
        this.balancer = balancer;
        this.atExit = new ExitHook(folder.toString(), this::remove);
    }

    /** Starts them; they are ready some time after this returns. */
    public static HollowNodes start(StoreCluster servers, int count)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("trireme-nodes-");
        int port = new FreePorts(RandomGenerator.getDefault()).next();
        var nodes = new HollowNodes(servers, folder, "127.0.0.1:" + port);
        nodes.atExit.register();
        try {
            nodes.start(IntStream.rangeClosed(1, count).mapToObj(i -> "hollow-" + i).toList());
            return nodes;
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            nodes.close();
            throw e;
        }
    }

    private void start(List<String> names) throws IOException, InterruptedException {
        var pki = new ArrayList<>(List.of("pki", "--dir=" + servers.pki()));
        names.forEach(name -> pki.add("--node=" + name));
        trireme.run(pki.toArray(String[]::new)).requireSuccess();
        Files.writeString(kubeconfig(), kubeconfigText());

        var passing = new ArrayList<>(List.of("balancer", "--bind=" + balancer));
        passing.add("--ca=" + servers.pki().resolve("ca.crt"));
        for (String server : servers.servers()) {
            passing.add("--backend=" + servers.api(server).getAuthority());
        }
        start("balancer", passing);

        var nodes = new ArrayList<>(List.of("hollow-nodes", "--server=https://" + balancer));
        nodes.add("--pki-dir=" + servers.pki());
        nodes.addAll(names);
        start("hollow-nodes", nodes);
    }

    private void start(String name, List<String> arguments) throws IOException {
        var command = new ArrayList<>(List.of(trireme.script().toString()));
        command.addAll(arguments);
        String log = servers.logs().resolve(name + ".log").toString();
        var environment = Map.of("TRIREME_NO_BUILD", "1", "TRIREME_LOG_FILE", log);
        running.add(RunningCommand.start(command, environment, ""));
    }

    private Path kubeconfig() {
        return folder.resolve("kubeconfig");
    }

    private String kubeconfigText() {
        return """
        apiVersion: v1
        kind: Config
        clusters:
        - name: trireme
          cluster: {server: "https://%1$s", certificate-authority: "%2$s/ca.crt"}
        users:
        - name: admin
          user: {client-certificate: "%2$s/admin.crt", client-key: "%2$s/admin.key"}
        contexts:
        - name: trireme
          context: {cluster: trireme, user: admin}
        current-context: trireme
        """
                .formatted(balancer, servers.pki());
    }

    /** As the administrator, through the balancer. */
    public Kubectl kubectl() {
        return Kubectl.of(kubeconfig(), folder);
    }

    @Override
    public void close() throws IOException {
        remove();
        atExit.cancel();
    }

    private void remove() throws IOException {
        running.forEach(RunningCommand::close);
        try {
            for (RunningCommand process : running) {
                process.await(END_LIMIT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        FileTree.delete(folder);
    }
}
