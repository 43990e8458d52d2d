package io.trireme.deploy.command;

import io.trireme.deploy.cluster.ClusterLayout;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;
import io.trireme.store.Members;
import io.trireme.store.etcd.EtcdTls;
import io.trireme.store.etcd.MembersClient;
import io.trireme.store.etcd.MembersClient.Listed;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lists and changes the members of a running cluster's store. */
@Command(
        name = "member",
        description = {
            "Lists and changes the members of a running cluster's store, one at a time.",
            "To replace one with lost or damaged data: remove it, empty its data directory,",
            "start it with join: true (in a local cluster: up --join NAME), add it, promote it."
        },
        mixinStandardHelpOptions = true)
public final class StoreMemberCommand implements Runnable {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration COPY_LIMIT = Duration.ofHours(12);
    private static final long PROGRESS_SECONDS = 10;

    @Spec private CommandSpec spec;
    @Mixin private RunningCluster cluster;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            name = "list",
            description = "Lists the members; needs a quorum.",
            mixinStandardHelpOptions = true)
    int list() throws IOException {
        try (var client = connect()) {
            print(client.list());
            return 0;
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a server that is waiting to join.",
                "Start it first with an empty data directory and join: true. It receives all data",
                "and is a learner, without a vote, until it is promoted."
            },
            mixinStandardHelpOptions = true)
    int add(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(
                            names = "--peer",
                            paramLabel = "HOST:PORT",
                            description =
                                    "its Raft peer address (default: the one in the local cluster's"
                                            + " configuration)")
                    String peer,
            @Option(names = "--voter", description = "promote it as soon as it has caught up")
                    boolean voter,
            @Option(names = "--dry-run", description = "print what would be done, and exit")
                    boolean dryRun)
            throws IOException {
        String address = peer == null ? addressOf(name) : requireAddress(peer);
        try (var client = connect()) {
            List<Listed> members = client.list();
            say(
                    "%s at %s will be added to the cluster as a %s."
                            .formatted(name, address, part(!voter)));
            say("It must be running with an empty data directory and join: true.");
            if (!voter) {
                say("It receives a copy of all data, and has no vote until it is promoted.");
            }
            quorum(members, voter ? 1 : 0);
            if (ends(dryRun)) {
                return 0;
            }
            Listed added = add(client, address, !voter);
            if (!added.member().id().equals(name)) {
                say(
                        "The server at %s is not %s: %s was added. To undo that: store member remove %s"
                                .formatted(
                                        address, name, added.member().id(), added.member().id()));
                print(client.list());
                return 1;
            }
            print(client.list());
            return 0;
        }
    }

    /** Says now and then that it goes on: a copy of much data takes minutes. */
    private Listed add(MembersClient client, String address, boolean learner) throws IOException {
        long begun = System.nanoTime();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Listed> added = threads.submit(() -> client.add(address, learner, COPY_LIMIT));
            while (true) {
                try {
                    return added.get(PROGRESS_SECONDS, TimeUnit.SECONDS);
                } catch (TimeoutException _) {
                    say(
                            "It is still receiving its copy of the data (%d s so far)."
                                    .formatted(
                                            TimeUnit.NANOSECONDS.toSeconds(
                                                    System.nanoTime() - begun)));
                    spec.commandLine().getOut().flush();
                }
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted; check the result with store member list", e);
        }
    }

    @Command(
            name = "promote",
            description = "Promotes a learner that has caught up to a voting member.",
            mixinStandardHelpOptions = true)
    int promote(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(names = "--dry-run", description = "print what would be done, and exit")
                    boolean dryRun)
            throws IOException {
        try (var client = connect()) {
            List<Listed> members = client.list();
            Listed learner = require(members, name);
            if (!learner.member().learner()) {
                throw new ConfigException(name + " is already a voting member");
            }
            say("%s will be promoted to a voting member if it has caught up.".formatted(name));
            quorum(members, 1);
            if (!ends(dryRun)) {
                print(client.promote(learner.number()));
            }
            return 0;
        }
    }

    @Command(
            name = "update",
            description = {
                "Changes a member's Raft peer address.",
                "Start it at its new address right afterwards."
            },
            mixinStandardHelpOptions = true)
    int update(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(
                            names = "--peer",
                            paramLabel = "HOST:PORT",
                            required = true,
                            description = "its new Raft peer address")
                    String peer,
            @Option(names = "--dry-run", description = "print what would be done, and exit")
                    boolean dryRun)
            throws IOException {
        String address = requireAddress(peer);
        try (var client = connect()) {
            Listed member = require(client.list(), name);
            say(
                    "%s will be reached at %s instead of %s."
                            .formatted(name, address, member.member().address()));
            say("It is cut off from the others until it is started at its new address: change its");
            say("configuration and restart it now.");
            if (!ends(dryRun)) {
                print(client.update(member.number(), address));
            }
            return 0;
        }
    }

    @Command(
            name = "remove",
            description = "Removes a member from the cluster permanently.",
            mixinStandardHelpOptions = true)
    int remove(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(names = "--dry-run", description = "print what would be done, and exit")
                    boolean dryRun)
            throws IOException, InterruptedException {
        try (var client = connect()) {
            List<Listed> members = client.list();
            Listed member = require(members, name);
            if (!member.member().learner() && voters(members) == 1) {
                throw new ConfigException("there is no other voting member");
            }
            say("%s will be removed from the cluster permanently.".formatted(name));
            if (member.member().learner()) {
                say("It is not notified: stop its server yourself, unless `up` started it.");
                say("Its data directory cannot be reused.");
            } else {
                say(
                        "Its server stops within seconds; if it is the leader, it transfers leadership first.");
                say("Its data directory cannot be reused.");
            }
            quorum(members, member.member().learner() ? 0 : -1);
            if (!ends(dryRun)) {
                print(client.remove(member.number()));
                stopIfLocal(name);
            }
            return 0;
        }
    }

    /** By itself it would end only when it has missed its leader, and a learner never. */
    private void stopIfLocal(String name) throws IOException, InterruptedException {
        if (cluster.server().isEmpty()) {
            LocalCluster local = cluster.local();
            try (var _ = LocalCluster.lock(local.folder())) {
                if (local.processes().hasServer(name)) {
                    local.processes().stop(List.of(name), this::say);
                }
            }
        }
    }

    /** To a server that knows a quorum; changes go to that one only, so that none is sent twice. */
    private MembersClient connect() throws IOException {
        EtcdDoors doors = cluster.doors();
        try {
            return doors.firstAnswer(StoreMemberCommand::openWithQuorum);
        } catch (IOException e) {
            throw new IOException(
                    "no reachable server has a quorum (%s); if the quorum is permanently lost, see: store recover --help"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    private static MembersClient openWithQuorum(InetSocketAddress door, EtcdTls tls)
            throws IOException {
        var client = MembersClient.open(door, tls, LIMIT);
        try {
            client.list();
            return client;
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    private String addressOf(String name) throws IOException {
        if (cluster.server().isPresent()) {
            throw new ConfigException("specify the address with --peer");
        }
        return cluster.local().layout().servers().stream()
                .filter(server -> server.name().equals(name))
                .map(ClusterLayout.Member::raft)
                .map(HostPort::toString)
                .findFirst()
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "the local cluster has no server "
                                                + name
                                                + "; use --peer"));
    }

    private static String requireAddress(String text) {
        return HostPort.parse(text)
                .orElseThrow(() -> new ConfigException("\"" + text + "\" is not a valid address"))
                .toString();
    }

    /**
     * A member by its name.
     *
     * @throws ConfigException naming those that there are
     */
    static Listed require(List<Listed> members, String name) {
        return members.stream()
                .filter(listed -> listed.member().id().equals(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        name
                                                + " is not a member; the members are "
                                                + members.stream()
                                                        .map(listed -> listed.member().id())
                                                        .toList()));
    }

    /** Says what the change means for votes. */
    private void quorum(List<Listed> members, int change) {
        long now = voters(members);
        long then = now + change;
        String votes =
                change == 0
                        ? "Voting members: %d, quorum: %d (unchanged)."
                        : "Voting members: %d, quorum: %d (previously %d and %d).";
        say(votes.formatted(then, then / 2 + 1, now, now / 2 + 1));
    }

    private static long voters(List<Listed> members) {
        return members.stream().filter(listed -> !listed.member().learner()).count();
    }

    private boolean ends(boolean dryRun) {
        if (dryRun) {
            say("Nothing was changed (--dry-run).");
        }
        spec.commandLine().getOut().flush();
        return dryRun;
    }

    private void print(List<Listed> members) {
        PrintWriter out = spec.commandLine().getOut();
        String row = "%-16s  %-16s  %-22s  %-28s  %s%n";
        out.printf(row, "NAME", "ID", "PEER", "CLIENTS", "PART");
        for (Listed listed : members) {
            Members.Member member = listed.member();
            out.printf(
                    row,
                    member.id(),
                    Long.toHexString(listed.number()),
                    member.address(),
                    member.clientUrl().orElse("-"),
                    part(member.learner()));
        }
        out.flush();
    }

    private static String part(boolean learner) {
        return learner ? "learner" : "voter";
    }

    private void say(String sentence) {
        spec.commandLine().getOut().println(sentence);
    }
}
