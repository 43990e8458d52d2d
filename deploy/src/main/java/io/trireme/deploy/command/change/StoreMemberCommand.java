package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.machine.cluster.ClusterLayout;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.members.MemberRequest;
import io.trireme.operations.members.MemberRequest.Verb;
import io.trireme.operations.members.StoreMember;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.ArrayList;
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

    private static final long PROGRESS_SECONDS = 10;

    @Mixin private ClusterTarget cluster;

    @Command(
            name = "list",
            description = "Lists the members; needs a quorum.",
            mixinStandardHelpOptions = true)
    int list(@Mixin ReportFormat output, @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var client = StoreMembers.open(cluster, timeout)) {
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
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        String address = peer == null ? addressOf(name) : requireAddress(peer);
        var change = new MemberRequest(voter ? Verb.ADD_VOTER : Verb.ADD_LEARNER, name, address);
        try (var client = StoreMembers.open(cluster, options.timeout)) {
            List<StoreMember> before = client.list();
            List<StoreMember> planned = check(client, change, before, options);
            String waiting = addedName(before, planned, name);
            if (!waiting.equals(name)) {
                throw new IOException(
                        "the server at %s is %s, not %s; nothing was changed"
                                .formatted(address, waiting, name));
            }
            List<StoreMember> after = options.dryRun ? planned : copy(client, change);
            String added = addedName(before, after, name);
            var report = report(options.output);
            report.say(
                    "%s at %s %s added to the cluster as a %s."
                            .formatted(added, address, options.verb(), MemberReport.role(!voter)));
            report.changed(before, after, options.dryRun);
            if (!added.equals(name)) {
                throw new IOException(
                        "the server at %s is not %s; to undo this: %s"
                                .formatted(
                                        address,
                                        name,
                                        cluster.hint("store member remove " + added)));
            }
            return 0;
        }
    }

    /** The etcd API adds whichever server waits at an address. */
    private static String addedName(
            List<StoreMember> before, List<StoreMember> after, String expected) {
        var names = new ArrayList<>(after.stream().map(StoreMember::name).toList());
        before.forEach(member -> names.remove(member.name()));
        return names.isEmpty() || names.contains(expected) ? expected : names.getFirst();
    }

    /** Reports that the addition continues, because a copy of much data takes minutes. */
    private List<StoreMember> copy(StoreMembers client, MemberRequest change)
            throws IOException, InterruptedException {
        var seconds = new AtomicLong();
        try (var timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofVirtual().name("copy-progress").factory())) {
            var _ =
                    timer.scheduleAtFixedRate(
                            () ->
                                    note(
                                            "It is still receiving its copy of the data (%d s so far)."
                                                    .formatted(
                                                            seconds.addAndGet(PROGRESS_SECONDS))),
                            PROGRESS_SECONDS,
                            PROGRESS_SECONDS,
                            TimeUnit.SECONDS);
            return client.apply(change);
        }
    }

    @Command(
            name = "promote",
            description = "Promotes a learner that has caught up to a voting member.",
            mixinStandardHelpOptions = true)
    int promote(
            @Parameters(paramLabel = "NAME", description = "the server's name") String name,
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        try (var client = StoreMembers.open(cluster, options.timeout)) {
            List<StoreMember> members = client.list();
            if (!StoreMembers.require(members, name).learner()) {
                throw new RejectedException(name + " is already a voting member");
            }
            List<StoreMember> after =
                    change(client, new MemberRequest(Verb.PROMOTE, name, ""), members, options);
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
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        String address = requireAddress(peer);
        try (var client = StoreMembers.open(cluster, options.timeout)) {
            List<StoreMember> members = client.list();
            StoreMember member = StoreMembers.require(members, name);
            List<StoreMember> after =
                    change(client, new MemberRequest(Verb.UPDATE, name, address), members, options);
            var report = report(options.output);
            report.say(
                    "The address of %s %s changed from %s to %s."
                            .formatted(name, options.verb(), member.peer(), address));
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
            @Mixin Prompt prompt,
            @Mixin MemberOptions options)
            throws IOException, InterruptedException {
        try (var client = StoreMembers.open(cluster, options.timeout)) {
            List<StoreMember> members = client.list();
            StoreMember member = StoreMembers.require(members, name);
            if (!member.learner() && MemberReport.voters(members) == 1) {
                throw new RejectedException("there is no other voting member");
            }
            var change = new MemberRequest(Verb.REMOVE, name, "");
            List<StoreMember> after = check(client, change, members, options);
            if (!options.dryRun) {
                prompt.confirm("Remove %s from %s permanently?".formatted(name, cluster.name()));
                after = client.apply(change);
            }
            var report = report(options.output);
            report.say(
                    "%s %s removed from the cluster permanently.".formatted(name, options.verb()));
            report.say(
                    member.learner()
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

    private void note(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    /** Checks a change and, unless this is a dry run, makes it. */
    private List<StoreMember> change(
            StoreMembers client,
            MemberRequest change,
            List<StoreMember> before,
            MemberOptions options)
            throws IOException, InterruptedException {
        List<StoreMember> planned = check(client, change, before, options);
        return options.dryRun ? planned : client.apply(change);
    }

    /** Returns the members as they would be after a change. */
    private List<StoreMember> check(
            StoreMembers client,
            MemberRequest change,
            List<StoreMember> before,
            MemberOptions options)
            throws IOException, InterruptedException {
        cluster.announce();
        try {
            Optional<List<StoreMember>> planned = client.check(change);
            if (planned.isEmpty() && options.dryRun) {
                note(
                        "WARNING: the server is too old to check this change, and may still reject it.");
            }
            return planned.orElseGet(() -> change.preview(before));
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; nothing was changed", e);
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
