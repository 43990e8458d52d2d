package io.trireme.machine.install;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.common.text.TextFiles;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.install.KeptState.Elsewhere;
import io.trireme.machine.install.MemberRemovalPlan.Peer;
import io.trireme.node.agent.AgentConfig;
import io.trireme.operations.backups.BackupInventory;
import io.trireme.operations.join.JoinApi;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.JoinProof;
import io.trireme.operations.join.PeerMarker;
import io.trireme.operations.restart.DrainLoss;
import io.trireme.protection.backup.BackupDirectory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code trireme leave}: takes this machine out of its cluster, and deletes the state that other
 * servers are known to have.
 */
public final class Leave {
    private final Machine machine;
    private final Options options;
    private final List<Step> steps = new ArrayList<>();

    private Elsewhere elsewhere = Elsewhere.NOTHING;
    private final Set<String> keysElsewhere = new HashSet<>();

    /** Whether the others also have backups that take the place of this server's. */
    private boolean backedUp;

    /**
     * @param force whether to leave the cluster as it is and only clean this machine
     * @param deleteCluster whether the last server may leave, which ends the cluster
     * @param accepted the losses that the drain may cause
     */
    public record Options(
            boolean dryRun, boolean force, boolean deleteCluster, Set<DrainLoss> accepted) {}

    private record Step(String description, Waiter.Action action) {}

    /** Asks the operator, and fails if the answer is no. */
    public interface Confirmation {
        void ask(String question) throws IOException;
    }

    public Leave(Machine machine, Options options) {
        this.machine = machine;
        this.options = options;
    }

    /** Reports the steps, takes them unless this is a dry run, and returns their descriptions. */
    public List<String> run(Confirmation confirmation) throws IOException, InterruptedException {
        if (!Files.exists(machine.files().installRecord())) {
            throw new RejectedException(
                    "this machine was not set up by `trireme init` or `trireme join`, or has left already");
        }
        Optional<ServerConfig> server = machine.findServer();
        if (server.isEmpty()
                && !options.force()
                && MachineFiles.hasContent(machine.files().store())) {
            throw new RejectedException(
                    "%s is missing, but %s has data; restore the file, or add --force to set the data aside and leave the member in its cluster"
                            .formatted(machine.files().serverConfig(), machine.files().store()));
        }
        Optional<NodeRemoval> node = options.force() ? Optional.empty() : NodeRemoval.find(machine);
        try {
            String cluster = clusterName(server);
            machine.result("Cluster: " + cluster);
            plan(server, node);
            machine.result("Leaving takes these steps:");
            steps.forEach(step -> machine.result("  - " + step.description()));
            if (!options.dryRun()) {
                confirmation.ask("Take this machine out of " + cluster + "?");
                machine.waiter().resetDeadline();
                for (Step step : steps) {
                    step.action().run();
                }
            }
        } finally {
            node.ifPresent(NodeRemoval::close);
        }
        machine.result(
                options.dryRun()
                        ? "Nothing was changed (--dry-run)."
                        : options.force()
                                ? "This machine is ready for `trireme join` or `trireme init`."
                                : "This machine has left the cluster.");
        return steps.stream().map(Step::description).toList();
    }

    private String clusterName(Optional<ServerConfig> server) throws IOException {
        if (server.isPresent()) {
            return "the cluster at https://" + server.get().apiForClients();
        }
        return machine.findAgent()
                .map(agent -> "the cluster at " + agent.join().servers().getFirst())
                .orElse("an unfinished installation");
    }

    private void plan(Optional<ServerConfig> server, Optional<NodeRemoval> node)
            throws IOException, InterruptedException {
        try {
            if (options.force()) {
                planForced(server);
            } else if (server.isPresent()) {
                planServer(server.get(), node);
            } else {
                planNode(node);
            }
        } catch (ApiUnreachableException | ApiClientException e) {
            throw new IOException(
                    "cannot ask the cluster, so nothing was changed: "
                            + e.getMessage()
                            + "; try again, or use --force to clean only this machine",
                    e);
        }
        planCleanup(server);
    }

    private void planCleanup(Optional<ServerConfig> server) throws IOException {
        MachineFiles files = machine.files();
        var aside = KeptState.at(files, machine.now(), elsewhere, keysElsewhere);
        Optional<String> keeps = aside.describe();
        // The cleanup does it, once it has stopped the server.
        keeps.ifPresent(what ->
                steps.add(
                        new Step(
                                "keep "
                                        + what
                                        + "; they may be the last copy, so delete them yourself",
                                () -> {})));
        Optional<Path> archive =
                server.filter(_ -> elsewhere == Elsewhere.KEYS_AND_DATA)
                        .map(config -> new BackupDirectory(config).archive());
        if (elsewhere != Elsewhere.NOTHING) {
            planRedundantCopies(server.orElseThrow());
        } else {
            planRecoveryKey(server);
        }
        if (!options.force()) {
            planUserData();
        }
        String state =
                Stream.concat(
                                files.ownState().stream(),
                                archive.stream().flatMap(own -> Stream.of(own, files.audit())))
                        .filter(Files::exists)
                        .filter(path -> keeps.isEmpty() || !aside.covers(path))
                        .map(Path::toString)
                        .collect(Collectors.joining(", "));
        steps.add(
                new Step(
                        "stop the services, remove pods and network rules, and delete the services' log files"
                                + (state.isEmpty() ? "" : " and " + state),
                        () -> {
                            machine.wipe(options.force(), keeps.map(_ -> aside));
                            if (archive.isPresent()) {
                                if (backedUp) {
                                    new BackupDirectory(server.orElseThrow()).deleteOwn();
                                }
                                MachineFiles.delete(archive.get());
                                MachineFiles.deleteIfEmpty(archive.get());
                                MachineFiles.deleteIfEmpty(files.backups());
                                MachineFiles.deleteIfEmpty(files.serverState());
                            }
                        }));
    }

    private void planRedundantCopies(ServerConfig server) throws IOException {
        Path backups = server.backups().directory();
        if (!new BackupDirectory(server).all().isEmpty()) {
            // The cleanup does it, once it has stopped the server.
            steps.add(
                    new Step(
                            backedUp
                                    ? "delete this server's scheduled backups in %s, since another server has its own"
                                            .formatted(backups)
                                    : "keep the backups in " + backups,
                            () -> {}));
        }
        List<Path> keys = new RedundantCopies(machine.files(), server).earlierKeys();
        if (!keys.isEmpty()) {
            steps.add(
                    new Step(
                            "delete the cluster's keys that an earlier `leave` has kept: "
                                    + join(keys),
                            () -> {
                                for (Path key : keys) {
                                    Files.delete(key);
                                }
                            }));
        }
    }

    private void planUserData() throws IOException {
        UserData userData = UserData.find(machine.files());
        if (!userData.files().isEmpty()) {
            steps.add(
                    new Step(
                            "overwrite the secrets file or token in "
                                    + join(userData.files())
                                    + "; a cloud keeps its own copy of the user data",
                            () -> userData.erase(machine::report)));
        }
    }

    private static String join(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(", "));
    }

    /** Backups cannot be restored on new machines without their key, which is in pki-dir. */
    private void planRecoveryKey(Optional<ServerConfig> server) throws IOException {
        MachineFiles files = machine.files();
        if (!Files.exists(files.recoveryKey())) {
            return;
        }
        Path backups = server.map(config -> config.backups().directory()).orElse(files.backups());
        boolean hasBackups = MachineFiles.hasContent(backups);
        String cluster = server.map(ServerConfig::clusterId).orElse(UUID.randomUUID().toString());
        Path kept = files.etc().resolve("recovery-" + cluster.replaceAll("[^\\w-]", "_") + ".key");
        steps.add(
                new Step(
                        hasBackups
                                ? "keep the backups in "
                                        + backups
                                        + ", and their recovery key as "
                                        + kept
                                : "keep the recovery key as "
                                        + kept
                                        + ", for backups stored elsewhere",
                        () -> MachineFiles.write(kept, TextFiles.read(files.recoveryKey()))));
    }

    private void planForced(Optional<ServerConfig> server) throws IOException {
        if (server.isPresent()
                && server.get().members().size() == 1
                && !Files.exists(PeerMarker.file(server.get()))) {
            requireDeleteCluster(server.get());
            return;
        }
        server.ifPresent(config ->
                machine.result(
                        "If `trireme status` on another server still lists this machine, run there: trireme store member remove "
                                + config.name()));
        machine.findAgent()
                .ifPresent(agent ->
                        machine.result(
                                "The cluster keeps this node. If no machine will use its name, run: kubectl delete node "
                                        + agent.nodeName()
                                        + "\n"
                                        + RejoinCommands.FENCED_POD_REMEDY));
    }

    private void planServer(ServerConfig server, Optional<NodeRemoval> node)
            throws IOException, InterruptedException {
        var peers = new ArrayList<Peer>();
        var others = new ArrayList<URI>();
        try (var any = JoinClient.asAdmin(knownServers(server), server.pkiDir())) {
            for (JsonNode member : any.members()) {
                String name = member.path("name").asString();
                HostPort address = HostPort.parse(member.path("address").asString()).orElseThrow();
                if (name.equals(server.name())) {
                    requireOwnAddress(server, address);
                }
                URI api = apiOf(address, server);
                boolean ready = !name.equals(server.name()) && isReady(api, server);
                peers.add(new Peer(name, !member.path("role").asString().equals("learner"), ready));
                if (ready) {
                    others.add(api);
                }
            }
        }
        compareWith(
                others, server, peers.stream().anyMatch(peer -> peer.name().equals(server.name())));
        var stop =
                new Step(
                        "stop the server, which transfers its leadership",
                        () -> machine.services().remove(Service.SERVER));
        var remove =
                new Step(
                        "remove member "
                                + server.name()
                                + " from the store, which keeps "
                                + (peers.size() - 1)
                                + (peers.size() == 3 ? "; two servers survive no failure" : ""),
                        () -> removeMember(server, others));
        switch (MemberRemovalPlan.of(server.name(), peers)) {
            case NOT_A_MEMBER -> planNode(node);
            case LAST_SERVER -> requireDeleteCluster(server);
            case STOP_THEN_REMOVE -> {
                planNode(node);
                steps.addAll(List.of(stop, remove));
            }
            case REMOVE_THEN_STOP -> {
                planNode(node);
                steps.add(remove);
            }
            case NO_QUORUM ->
                    throw new IOException(
                            "the other servers would have no quorum without this one, so nothing was changed; see `trireme status`, and repair or remove those that are not ready");
        }
    }

    /**
     * Ready servers of the same cluster have its keys. They are known to have this server's data
     * only if it is a ready member too.
     */
    private void compareWith(List<URI> others, ServerConfig server, boolean member)
            throws IOException, InterruptedException {
        var copies = new RedundantCopies(machine.files(), server);
        List<BackupInventory> inventories = copies.inventories(others);
        if (inventories.isEmpty()) {
            return;
        }
        inventories.forEach(one -> keysElsewhere.addAll(one.keyIds()));
        boolean replicated = member && isReady(apiOf(server.raftBind(), server), server);
        elsewhere = replicated ? Elsewhere.KEYS_AND_DATA : Elsewhere.KEYS;
        backedUp =
                replicated
                        && copies.areBackupsRedundant(
                                inventories.stream()
                                        .flatMap(one -> one.backups().stream())
                                        .toList());
    }

    /** A member of this name at another address may be this machine's replacement. */
    static void requireOwnAddress(ServerConfig server, HostPort listed) {
        if (!listed.socketAddress().equals(server.raftBind().socketAddress())) {
            throw new RejectedException(
                    "the cluster's member %s is at %s, not at %s, so nothing was changed; if another machine has replaced this one, add --force"
                            .formatted(server.name(), listed, server.raftBind()));
        }
    }

    /** Its own API first, but its server may be stopped. */
    private List<URI> knownServers(ServerConfig server) throws IOException {
        var servers = new LinkedHashSet<>(List.of(apiOf(server.raftBind(), server)));
        server.members().values().forEach(peer -> servers.add(apiOf(peer, server)));
        Optional<AgentConfig> agent = machine.findAgent();
        if (agent.isPresent()) {
            servers.addAll(Machine.serversOf(agent.get()));
        }
        return List.copyOf(servers);
    }

    private static URI apiOf(HostPort peer, ServerConfig server) {
        return JoinClient.url(new HostPort(peer.host(), server.apiAdvertise().port()));
    }

    private static boolean isReady(URI api, ServerConfig server)
            throws IOException, InterruptedException {
        try (var client = JoinClient.asAdmin(List.of(api), server.pkiDir())) {
            client.requireReady();
            return true;
        } catch (ApiUnreachableException | ApiClientException _) {
            return false;
        }
    }

    private void removeMember(ServerConfig server, List<URI> others)
            throws IOException, InterruptedException {
        try (var cluster = JoinClient.asAdmin(others, server.pkiDir())) {
            machine.waiter()
                    .until("the removal of this member", () -> cluster.remove(member(server)));
        } catch (IOException | RuntimeException e) {
            // It may still be a voter, and the next run asks it for the members.
            machine.services().start(Service.SERVER);
            throw e;
        }
    }

    static JoinApi.Member member(ServerConfig server) throws IOException {
        String address = server.raftBind().toString();
        return new JoinApi.Member(
                server.name(),
                address,
                JoinProof.of(server.pkiDir()).ofMember(server.name(), address));
    }

    private void requireDeleteCluster(ServerConfig server) {
        if (!options.deleteCluster()) {
            throw new RejectedException(
                    server.name()
                            + " is the last server, so leaving deletes the cluster; to do that, add --delete-cluster");
        }
        machine.result(server.name() + " is the last server: the cluster is deleted.");
    }

    private void planNode(Optional<NodeRemoval> found) throws InterruptedException {
        if (found.isEmpty() || found.get().isRevoked()) {
            return;
        }
        NodeRemoval node = found.get();
        List<Pod> evicted = node.podsToEvict(options.accepted(), "nothing was changed");
        for (ObjectKey claim : node.localClaims(evicted)) {
            machine.result(
                    "The volume of %s stays on this machine, and its pods will run nowhere. To keep them, first run `trireme volume move %s -n %s --to NODE` on a server."
                            .formatted(claim, claim.name(), claim.namespace()));
        }
        var pods = evicted.stream().map(pod -> ObjectKey.of(pod).toString()).toList();
        steps.add(
                new Step(
                        "cordon node "
                                + node.name()
                                + (pods.isEmpty()
                                        ? ", which has no pods to evict"
                                        : " and evict " + String.join(", ", pods)),
                        () -> node.drain(machine.waiter(), options.accepted())));
        steps.add(
                new Step(
                        "stop the agent and delete node " + node.name(),
                        () -> {
                            machine.services().remove(Service.AGENT);
                            node.deleteNode(machine.waiter());
                        }));
    }
}
