package io.trireme.chaos.targets;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.targets.TargetFile.Machine;
import io.trireme.client.http.HttpTransportConfig;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A user's machines, driven by the commands of a target file. */
public final class CommandTarget implements Target {
    private final TargetFile file;
    private final Endpoints endpoints;

    CommandTarget(TargetFile file, Endpoints endpoints) {
        this.file = file;
        this.endpoints = endpoints;
    }

    /**
     * Asks the cluster for the addresses that the file leaves out.
     *
     * @param kubeconfig the content of the file's kubeconfig
     * @throws NotRunException if the cluster does not report one
     */
    public static CommandTarget open(TargetFile file, HttpTransportConfig kubeconfig)
            throws InterruptedException {
        Map<String, URI> advertised =
                file.machines().stream().allMatch(machine -> machine.api().isPresent())
                        ? Map.of()
                        : ClusterApi.advertisedAddresses(kubeconfig);
        var servers = new TreeMap<String, URI>();
        for (Machine machine : file.machines()) {
            URI address = machine.api().orElse(advertised.get(machine.name()));
            if (address == null) {
                throw new NotRunException(
                        "the cluster reports no address for %s, only for %s; correct the name, or set api"
                                .formatted(machine.name(), advertised.keySet()));
            }
            servers.put(machine.name(), address);
        }
        return new CommandTarget(
                file, new Endpoints(kubeconfig.servers().getFirst(), servers, kubeconfig.tls()));
    }

    @Override
    public String description() {
        int servers = file.machines().size();
        return "cluster at "
                + endpoints.balancer()
                + (servers == 1 ? ", 1 server" : ", " + servers + " servers");
    }

    @Override
    public Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public boolean disposable() {
        return false;
    }

    @Override
    public Optional<String> findNode(String server) {
        return Optional.of(machine(server).node());
    }

    @Override
    public Optional<String> findImage() {
        return file.image();
    }

    @Override
    public Optional<String> needs(Action action) {
        return file.machines().stream()
                .filter(machine -> !machine.commands().containsKey(action))
                .findFirst()
                .map(machine ->
                        "the command %s for %s in the target file"
                                .formatted(action.key(), machine.name()));
    }

    /** The command as the user wrote it. */
    public String script(Action action, String server) {
        return machine(server).commands().get(action);
    }

    @Override
    public void perform(Action action, String server) {
        run(action, machine(server), "");
    }

    @Override
    public void backUp(String server, Path backup) {
        run(Action.BACKUP, machine(server), backup.toString());
        if (!Files.isRegularFile(backup)) {
            throw new NotRunException(
                    "the command backup for " + server + " did not write $TRIREME_CHAOS_FILE");
        }
    }

    @Override
    public Optional<Path> findEncryptionKey() {
        return file.encryptionKey();
    }

    /** Names reach the script only as variables, so the shell never parses them. */
    private void run(Action action, Machine machine, String backup) {
        new Command(
                        "the command " + action.key() + " for " + machine.name(),
                        List.of("sh", "-ec", script(action, machine.name())),
                        Map.of(
                                "TRIREME_CHAOS_SERVER", machine.name(),
                                "TRIREME_CHAOS_HOST", machine.host(),
                                "TRIREME_CHAOS_NODE", machine.node(),
                                "TRIREME_CHAOS_FILE", backup),
                        file.file().getParent(),
                        file.timeout())
                .run()
                .requireSuccess();
    }

    private Machine machine(String server) {
        return file.machines().stream()
                .filter(machine -> machine.name().equals(server))
                .findFirst()
                .orElseThrow(() -> new NotRunException(server + " is not in the target file"));
    }
}
