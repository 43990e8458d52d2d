package io.trireme.deploy.command;

import io.trireme.deploy.cluster.ClusterLayout;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;
import io.trireme.store.etcd.MemberCallException;
import io.trireme.store.etcd.MembersClient;
import io.trireme.store.etcd.MembersClient.Listed;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
    @Mixin private ClusterTarget cluster;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            name = "list",
            description = "Lists the members; needs a quorum.",
            mixinStandardHelpOptions = true)
    int list(@Mixin ReportFormat output, @Mixin TimeoutOption timeout) throws IOException {
        try (var client = connect(timeout)) {
            report(output).list(client.list());
            return 0;
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a server that is waiting to join.",
                "Start it first with an empty data directory and join: true. It receives all data",
                "and is a learner, without a vote, until it is promoted. --timeout does not limit the copy."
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
            @Mixin ChangeOptions options)
            throws IOException {
        String address = peer == null ? addressOf(name) : requireAddress(peer);
        try (var client = connect(options.timeout)) {
            List<Listed> before = client.list();
            Optional<Listed> planned =
                    check(
                            client,
                            options,
                            dryRun -> dryRun.add(address, !voter, options.timeout.orElse(LIMIT)));
            if (planned.isPresent()) {
                requireName(planned.get(), name);
            }
            Listed added =
                    options.dryRun
                            ? planned.orElseGet(() -> MemberPreview.added(name, address, !voter))
                            : add(client, address, !voter);
            var report = report(options.output);
            report.say(
                    "%s at %s %s added to the cluster as a %s."
                            .formatted(
                                    added.member().id(),
                                    address,
                                    options.verb(),
                                    MemberReport.role(!voter)));
            List<Listed> after = new ArrayList<>(before);
            after.add(added);
            after.sort(Comparator.comparing(listed -> listed.member().id()));
            report.changed(before, after, options.dryRun);
            if (!added.member().id().equals(name)) {
                throw new IOException(
                        "the server at %s is not %s; to undo this: store member remove %s"
                                .formatted(address, name, added.member().id()));
            }
            return 0;
        }
    }

    private static void requireName(Listed waiting, String name) throws IOException {
        if (!waiting.member().id().equals(name)) {
            throw new IOException(
                    "the server at %s is %s, not %s; nothing was changed"
                            .formatted(waiting.member().address(), waiting.member().id(), name));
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
                    spec.commandLine()
                            .getErr()
                            .println(
                                    "It is still receiving its copy of the data (%d s so far)."
                                            .formatted(
                                                    TimeUnit.NANOSECONDS.toSeconds(
                                                            System.nanoTime() - begun)));
                    spec.commandLine().getErr().flush();
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof MemberCallException failure
                    ? MemberConnection.ofChange(failure)
                    : new IOException(e.getCause().getMessage(), e);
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
            @Mixin ChangeOptions options)
            throws IOException {
        try (var client = connect(options.timeout)) {
            List<Listed> members = client.list();
            Listed learner = require(members, name);
            if (!learner.member().learner()) {
                throw new ConfigException(name + " is already a voting member");
            }
            List<Listed> after =
                    change(
                            client,
                            options,
                            via -> via.promote(learner.number()),
                            MemberPreview.promoted(members, learner));
            var report = report(options.output);
            report.say("%s %s promoted to a voting member.".formatted(name, options.verb()));
            report.changed(members, after, options.dryRun);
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
            @Mixin ChangeOptions options)
            throws IOException {
        String address = requireAddress(peer);
        try (var client = connect(options.timeout)) {
            List<Listed> members = client.list();
            Listed member = require(members, name);
            List<Listed> after =
                    change(
                            client,
                            options,
                            via -> via.update(member.number(), address),
                            MemberPreview.moved(members, member, address));
            var report = report(options.output);
            report.say(
                    "The address of %s %s changed from %s to %s."
                            .formatted(name, options.verb(), member.member().address(), address));
            report.say(
                    "A member is cut off from the others until it is restarted at its new address.");
            report.changed(members, after, options.dryRun);
            return 0;
        }
    }

    @Command(
            name = "remove",
            description = "Removes a member from the cluster permanently.",
            mixinStandardHelpOptions = true)
    int remove(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        try (var client = connect(options.timeout)) {
            List<Listed> members = client.list();
            Listed member = require(members, name);
            if (!member.member().learner() && MemberReport.voters(members) == 1) {
                throw new ConfigException("there is no other voting member");
            }
            List<Listed> after =
                    change(
                            client,
                            options,
                            via -> via.remove(member.number()),
                            MemberPreview.removed(members, member));
            var report = report(options.output);
            report.say(
                    "%s %s removed from the cluster permanently.".formatted(name, options.verb()));
            report.say(
                    member.member().learner()
                            ? "A removed learner is not notified: stop its server, unless `up` started it."
                            : "A removed member's server stops within seconds.");
            report.say("Its data directory cannot be reused.");
            report.changed(members, after, options.dryRun);
            if (!options.dryRun) {
                stopIfLocal(name, report);
            }
            return 0;
        }
    }

    /** By itself it would end only when it has missed its leader, and a learner never. */
    private void stopIfLocal(String name, MemberReport report)
            throws IOException, InterruptedException {
        if (cluster.server().isEmpty()) {
            LocalCluster local = cluster.local();
            try (var _ = LocalCluster.lock(local.folder())) {
                if (local.processes().hasServer(name)) {
                    local.processes().stop(List.of(name), report::say);
                }
            }
        }
    }

    private MembersClient connect(TimeoutOption timeout) throws IOException {
        return MemberConnection.open(cluster.doors(), timeout.orElse(LIMIT));
    }

    private MemberReport report(ReportFormat output) {
        return new MemberReport(spec.commandLine().getOut(), output.isJson());
    }

    /**
     * Checks a change and, unless this is a dry run, makes it.
     *
     * @param preview the result of a dry run that the server cannot check
     */
    private <T> T change(MembersClient client, ChangeOptions options, Change<T> change, T preview)
            throws IOException {
        Optional<T> planned = check(client, options, change);
        try {
            return options.dryRun ? planned.orElse(preview) : change.apply(client);
        } catch (MemberCallException e) {
            throw MemberConnection.ofChange(e);
        }
    }

    /** Has the server check a change. Empty if it is too old for that. */
    private <T> Optional<T> check(MembersClient client, ChangeOptions options, Change<T> change)
            throws IOException {
        try {
            return Optional.of(change.apply(client.dryRun()));
        } catch (MemberCallException e) {
            if (e.kind() != MemberCallException.Kind.UNSUPPORTED) {
                throw new IOException(e.getMessage() + "; nothing was changed", e);
            }
            if (options.dryRun) {
                var err = spec.commandLine().getErr();
                err.println(
                        "WARNING: the server is too old to check this change, and may still reject it.");
                err.flush();
            }
            return Optional.empty();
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

    private interface Change<T> {
        T apply(MembersClient client) throws IOException;
    }

    /** The options of every change. */
    static final class ChangeOptions {
        @Option(names = "--dry-run", description = "print what would be done, and exit")
        private boolean dryRun;

        @Mixin private ReportFormat output;
        @Mixin private TimeoutOption timeout;

        String verb() {
            return dryRun ? "would be" : "was";
        }
    }
}
