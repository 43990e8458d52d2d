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
            "To replace one whose data are lost or damaged: remove it, empty its data folder,",
            "start it with join: true (of a local cluster: up --join NAME), add it, promote it."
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
            description = "Prints the members, as a quorum of them agrees.",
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
                "Takes in a new server, which waits.",
                "It was started with an empty data folder and join: true. It gets all data and",
                "follows without a vote until it is promoted."
            },
            mixinStandardHelpOptions = true)
    int add(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(
                            names = "--peer",
                            paramLabel = "HOST:PORT",
                            description =
                                    "where the others reach its store (default: as the local"
                                            + " cluster has it)")
                    String peer,
            @Option(names = "--voter", description = "let it vote as soon as it has caught up")
                    boolean voter,
            @Option(names = "--dry-run", description = "say what would be done, and end")
                    boolean dryRun)
            throws IOException {
        String address = peer == null ? addressOf(name) : requireAddress(peer);
        try (var client = connect()) {
            List<Listed> members = client.list();
            say(
                    "%s at %s is taken into the cluster as a %s."
                            .formatted(name, address, part(!voter)));
            say("It must have been started with an empty data folder and join: true, and wait.");
            if (!voter) {
                say("It is given a copy of all data, and has no vote until it is promoted.");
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
                            "It is still being given its copy of the data, for %d s now."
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
            throw new IOException("interrupted; store member list says what came of it", e);
        }
    }

    @Command(
            name = "promote",
            description = "Lets a learner vote, if it has caught up.",
            mixinStandardHelpOptions = true)
    int promote(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(names = "--dry-run", description = "say what would be done, and end")
                    boolean dryRun)
            throws IOException {
        try (var client = connect()) {
            List<Listed> members = client.list();
            Listed learner = require(members, name);
            if (!learner.member().learner()) {
                throw new ConfigException(name + " votes already");
            }
            say("%s votes from now on, if it has caught up.".formatted(name));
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
                "Says where a member is reached by the others from now on.",
                "Start it at its new address right afterwards."
            },
            mixinStandardHelpOptions = true)
    int update(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(
                            names = "--peer",
                            paramLabel = "HOST:PORT",
                            required = true,
                            description = "where the others reach its store")
                    String peer,
            @Option(names = "--dry-run", description = "say what would be done, and end")
                    boolean dryRun)
            throws IOException {
        String address = requireAddress(peer);
        try (var client = connect()) {
            Listed member = require(client.list(), name);
            say(
                    "%s is reached at %s, no more at %s."
                            .formatted(name, address, member.member().address()));
            say("It is cut off from the others until it is started at its new address: change its");
            say("configuration and start it anew now.");
            if (!ends(dryRun)) {
                print(client.update(member.number(), address));
            }
            return 0;
        }
    }

    @Command(
            name = "remove",
            description = "Takes a member out of the cluster for good.",
            mixinStandardHelpOptions = true)
    int remove(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Option(names = "--dry-run", description = "say what would be done, and end")
                    boolean dryRun)
            throws IOException, InterruptedException {
        try (var client = connect()) {
            List<Listed> members = client.list();
            Listed member = require(members, name);
            if (!member.member().learner() && voters(members) == 1) {
                throw new ConfigException("there is no other member that votes");
            }
            say("%s is taken out of the cluster for good.".formatted(name));
            if (member.member().learner()) {
                say("It is not told: stop its server, unless that is one of `up`.");
                say("Its data folder is of no use afterwards.");
            } else {
                say("Its server stops within seconds; if it leads, another does first.");
                say("Its data folder is of no use afterwards.");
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
                    "no server answers with a quorum (%s); if that is lost for good, see: store recover --help"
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
            throw new ConfigException("name the address with --peer");
        }
        return cluster.local().layout().servers().stream()
                .filter(server -> server.name().equals(name))
                .map(ClusterLayout.Member::raft)
                .map(HostPort::toString)
                .findFirst()
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "the cluster's folder knows no " + name + "; use --peer"));
    }

    private static String requireAddress(String text) {
        return HostPort.parse(text)
                .orElseThrow(() -> new ConfigException("\"" + text + "\" is no address"))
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
                                                + " is no member; there are "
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
                        ? "Members that vote stay %d, of which %d must run."
                        : "Members that vote become %d, of which %d must run (until now %d and %d).";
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
