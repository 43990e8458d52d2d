package io.trireme.deploy.command.change;

import io.trireme.client.ApiCall;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.machine.cluster.ClusterLayout;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.members.MemberRequest;
import io.trireme.operations.members.MemberRequest.Verb;
import io.trireme.operations.members.MemberRoutes;
import io.trireme.operations.members.MemberRoutes.Listing;
import io.trireme.operations.members.StoreMember;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Lists and changes the members of a running cluster's store. */
@Command(
        name = "member",
        description = {
            "Lists and changes the members of a running cluster's store, one at a time.",
            "To replace one with lost or damaged data: remove it, empty its data directory,",
            "start it with join: true (in a local cluster: up --join NAME), add it, promote it."
        },
        mixinStandardHelpOptions = true)
public final class StoreMemberCommand extends CommandGroup {

    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long PROGRESS_SECONDS = 10;

    @Mixin private ClusterTarget cluster;

    @Command(
            name = "list",
            description = "Lists the members; needs a quorum.",
            mixinStandardHelpOptions = true)
    int list(@Mixin ReportFormat output, @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var client = cluster.client(timeout.orElse(TIMEOUT))) {
            report(output).list(members(client));
            return 0;
        }
    }

    /** The members that a quorum confirms. */
    static List<StoreMember> members(AdminClient client) throws IOException, InterruptedException {
        return ServerResponses.first(client, ApiCall.get(MemberRoutes.MEMBERS), Listing.class)
                .members();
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
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        String address = peer == null ? addressOf(name) : requireAddress(peer);
        var request = new MemberRequest(voter ? Verb.ADD_VOTER : Verb.ADD_LEARNER, name, address);
        Change change = change(request, Optional.empty(), options);
        var report = report(options.output);
        report.say(
                "%s at %s %s added to the cluster as a %s."
                        .formatted(name, address, options.verb(), MemberReport.role(!voter)));
        report.changed(change.before(), change.after(), options.dryRun);
        return 0;
    }

    @Command(
            name = "promote",
            description = "Promotes a learner that has caught up to a voting member.",
            mixinStandardHelpOptions = true)
    int promote(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        Change change =
                change(new MemberRequest(Verb.PROMOTE, name, ""), Optional.empty(), options);
        var report = report(options.output);
        report.say("%s %s promoted to a voting member.".formatted(name, options.verb()));
        report.changed(change.before(), change.after(), options.dryRun);
        return 0;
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
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        String address = requireAddress(peer);
        Change change =
                change(new MemberRequest(Verb.UPDATE, name, address), Optional.empty(), options);
        var report = report(options.output);
        report.say(
                "The address of %s %s changed from %s to %s."
                        .formatted(name, options.verb(), change.previous(name).peer(), address));
        report.say("A member is cut off from the others until it is restarted at its new address.");
        report.changed(change.before(), change.after(), options.dryRun);
        return 0;
    }

    @Command(
            name = "remove",
            description = "Removes a member from the cluster permanently.",
            mixinStandardHelpOptions = true)
    int remove(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Mixin Prompt prompt,
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        Change change =
                change(new MemberRequest(Verb.REMOVE, name, ""), Optional.of(prompt), options);
        var report = report(options.output);
        report.say("%s %s removed from the cluster permanently.".formatted(name, options.verb()));
        report.say(
                change.previous(name).learner()
                        ? "A removed learner is not notified: stop its server, unless `up` started it."
                        : "A removed member's server stops within seconds.");
        report.say("Its data directory cannot be reused.");
        report.changed(change.before(), change.after(), options.dryRun);
        if (!options.dryRun) {
            stopIfLocal(name, report);
        }
        return 0;
    }

    /**
     * Stops a local server, which would run until it misses its leader, or as a learner for ever.
     */
    private void stopIfLocal(String name, MemberReport report)
            throws IOException, InterruptedException {
        if (cluster.findLocal().isPresent()) {
            LocalCluster local = cluster.local();
            try (var _ = LocalCluster.lock(local.folder())) {
                if (local.processes().hasServer(name)) {
                    local.processes().stop(List.of(name), report::say);
                }
            }
        }
    }

    private MemberReport report(ReportFormat output) {
        return new MemberReport(out(), output.isJson());
    }

    /** The members before a change, and after it or its dry run. */
    private record Change(List<StoreMember> before, List<StoreMember> after) {
        StoreMember previous(String name) throws IOException {
            return before.stream()
                    .filter(member -> member.name().equals(name))
                    .findFirst()
                    .orElseThrow(() ->
                            new IOException(
                                    "the members were also changed by another command; see: store member list"));
        }
    }

    /**
     * Has the server check a change and, unless this is a dry run, make it. It is never sent twice.
     *
     * @param removal the prompt that confirms a removal
     */
    private Change change(MemberRequest request, Optional<Prompt> removal, MemberOptions options)
            throws IOException, InterruptedException {
        try (var client = cluster.client(options.timeout.orElse(TIMEOUT))) {
            List<StoreMember> before = members(client);
            cluster.announce();
            List<StoreMember> planned =
                    accepted(
                            ServerResponses.first(
                                    client,
                                    AdminClient.jsonPost(MemberRoutes.PLAN, request),
                                    Listing.class));
            if (options.dryRun) {
                return new Change(before, planned);
            }
            if (removal.isPresent()) {
                removal.get()
                        .confirm(
                                "Remove %s from %s permanently?"
                                        .formatted(request.name(), cluster.name()));
            }
            return new Change(before, accepted(apply(client, request)));
        }
    }

    private static List<StoreMember> accepted(Listing listing) {
        if (listing.rejected().isPresent()) {
            throw new RejectedException(listing.rejected().get() + "; nothing was changed");
        }
        return listing.members();
    }

    /** Reports progress while it waits, because a new member may copy data for minutes. */
    private Listing apply(AdminClient client, MemberRequest request)
            throws IOException, InterruptedException {
        PrintWriter err = spec.commandLine().getErr();
        var seconds = new AtomicLong();
        try (var timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofVirtual().name("copy-progress").factory())) {
            if (request.action() == Verb.ADD_LEARNER || request.action() == Verb.ADD_VOTER) {
                var _ =
                        timer.scheduleAtFixedRate(
                                () ->
                                        err.printf(
                                                        "It is still receiving its copy of the data (%d s so far).%n",
                                                        seconds.addAndGet(PROGRESS_SECONDS))
                                                .flush(),
                                PROGRESS_SECONDS,
                                PROGRESS_SECONDS,
                                TimeUnit.SECONDS);
            }
            return request.send(client);
        } catch (ClientErrorException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + "; whether the change was made is unknown, check with: store member list",
                    e);
        }
    }

    private String addressOf(String name) throws IOException {
        if (cluster.findLocal().isEmpty()) {
            throw new ConfigException("specify the address with --peer");
        }
        return cluster.local().layout().servers().stream()
                .filter(server -> server.name().equals(name))
                .map(ClusterLayout.Member::raft)
                .map(HostPort::toString)
                .findFirst()
                .orElseThrow(() ->
                        new ConfigException(
                                "the local cluster has no server " + name + "; use --peer"));
    }

    private static String requireAddress(String text) {
        return HostPort.parse(text)
                .orElseThrow(() -> new ConfigException("\"" + text + "\" is not a valid address"))
                .toString();
    }

    /** The options of every change. */
    static final class MemberOptions {
        @Option(names = "--dry-run", description = "print what would be done, and exit")
        private boolean dryRun;

        @Mixin private ReportFormat output;
        @Mixin private TimeoutOption timeout;

        String verb() {
            return dryRun ? "would be" : "was";
        }
    }
}
