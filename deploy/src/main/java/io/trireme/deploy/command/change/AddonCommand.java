package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.operations.addons.AddonRoutes;
import io.trireme.operations.addons.AddonStatus;
import io.trireme.operations.addons.Change;
import io.trireme.operations.addons.IngressAddon;
import io.trireme.operations.status.StatusTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;

/** The commands for add-ons. */
@Command(
        name = "addon",
        description = "Keeps manifests applied to the cluster, and enables the built-in ingress.",
        mixinStandardHelpOptions = true)
public final class AddonCommand extends CommandGroup {
    private static final String DELETE_DATA =
            "also delete CRDs, namespaces, claims, volumes and a chart's Secrets, with all that they hold";

    @Mixin private ClusterTarget cluster;

    /** The help flag alone, since {@code --version} is the chart's in {@code add}. */
    static final class HelpFlags {
        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Show this help message and exit.")
        boolean help;
    }

    @Command(
            name = "add",
            description = {
                "Adds manifests or a Helm chart as an add-on, or updates that add-on, and waits until it is healthy.",
                "The cluster applies manifests, repairs changes, and deletes the objects that a later version lacks.",
                "Your helm installs a chart."
            })
    int add(
            @Mixin AddonSource source,
            @Mixin HelpFlags help,
            @Option(
                            names = "--no-validate",
                            description = "store the add-on without the API server's dry run")
                    boolean noValidate,
            @Option(names = "--delete-data", description = "when pruning, " + DELETE_DATA)
                    boolean deleteData,
            @Mixin AddonOptions options)
            throws IOException, InterruptedException {
        options.requireValid();
        source.requireValid();
        return source.add(cluster, options, !noValidate, deleteData);
    }

    @Command(
            name = "list",
            description = "Prints each add-on's health, and its errors with file and line.",
            mixinStandardHelpOptions = true)
    void list(@Mixin ReportFormat output) throws IOException, InterruptedException {
        PrintWriter out = out();
        try (var client = cluster.client()) {
            List<AddonStatus> addons = AddonOptions.list(client);
            if (output.isJson()) {
                output.print(out, new AddonRoutes.Listing(addons));
            } else if (addons.isEmpty()) {
                out.println("The cluster has no add-ons.");
            } else {
                print(addons, out);
            }
            out.flush();
        }
    }

    private static void print(List<AddonStatus> addons, PrintWriter out) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("NAME", "STATE", "OBJECTS", "SOURCE"));
        var details = new ArrayList<String>();
        for (AddonStatus addon : addons) {
            String name = addon.name();
            String state = addon.phase().name().toLowerCase(Locale.ROOT);
            rows.add(List.of(name, state, Integer.toString(addon.objects()), addon.source()));
            addon.findings().forEach(one -> details.add(name + ": " + one.describe()));
            for (String kept : addon.kept()) {
                details.add(name + ": " + kept + " was kept; --delete-data deletes it");
            }
        }
        out.print(StatusTable.table(rows));
        if (!details.isEmpty()) {
            out.println();
            details.forEach(out::println);
        }
    }

    @Command(
            name = "remove",
            description =
                    "Deletes an add-on's objects, except those that hold data, and then the add-on.",
            mixinStandardHelpOptions = true)
    int remove(
            @Parameters(paramLabel = "NAME", description = "the add-on") String name,
            @Option(names = "--delete-data", description = DELETE_DATA) boolean deleteData,
            @Option(
                            names = "--keep-objects",
                            description = "delete no object, and only stop managing them")
                    boolean keepObjects,
            @Option(
                            names = "--hooks",
                            negatable = true,
                            description =
                                    "run a chart's delete hooks, which may erase data (default: with --delete-data)")
                    Optional<Boolean> hooks,
            @Mixin AddonOptions options)
            throws IOException, InterruptedException {
        if (keepObjects && deleteData) {
            throw new ConfigException("pass --keep-objects or --delete-data, not both");
        }
        if (keepObjects && hooks.orElse(false)) {
            throw new ConfigException("pass --keep-objects or --hooks, not both");
        }
        options.requireValid();
        try (var client = cluster.client(AddonOptions.VALIDATION_TIMEOUT)) {
            Change removal = Change.remove(name, keepObjects, deleteData);
            var chart = AddonOptions.find(client, name).filter(AddonStatus::fromChart);
            if (chart.isEmpty() || keepObjects) {
                return options.run(cluster, client, removal);
            }
            return new ChartChange(client, options, name, Optional.empty())
                    .remove(cluster, chart.get().source(), removal, hooks.orElse(deleteData));
        }
    }

    @Command(
            name = "enable",
            description = {
                "Enables or updates a built-in add-on, and waits until it is healthy.",
                "An option that is left out keeps its value, and an empty one returns to its default."
            },
            mixinStandardHelpOptions = true)
    int enable(
            @Parameters(
                            paramLabel = "NAME",
                            description =
                                    "ingress: Traefik for Ingresses and Gateways, on a floating address")
                    String name,
            @Option(
                            names = "--address",
                            paramLabel = "IP",
                            description = "an address of load-balancer-pool (default: a free one)")
                    Optional<String> address,
            @Option(
                            names = "--image",
                            paramLabel = "IMAGE",
                            description =
                                    "Traefik's image (default: " + IngressAddon.DEFAULT_IMAGE + ")")
                    Optional<String> image,
            @Option(
                            names = "--replicas",
                            paramLabel = "N",
                            description = "the number of pods (default: 2)")
                    Optional<String> replicas,
            @Option(
                            names = "--read-timeout",
                            paramLabel = "DURATION",
                            description =
                                    "the time for receiving a request with its body; 0 for no limit (default: 60s)")
                    Optional<String> readTimeout,
            @Option(
                            names = "--external-load-balancer",
                            negatable = true,
                            description =
                                    "MetalLB or a cloud provides the address, so no pool is needed")
                    Optional<Boolean> external,
            @Mixin AddonOptions options)
            throws IOException, InterruptedException {
        var given = new TreeMap<String, String>();
        address.ifPresent(value -> given.put(IngressAddon.ADDRESS, value.strip()));
        image.ifPresent(value -> given.put(IngressAddon.IMAGE, value.strip()));
        replicas.ifPresent(value -> given.put(IngressAddon.REPLICAS, value.strip()));
        external.ifPresent(value -> given.put(IngressAddon.EXTERNAL, value ? "true" : ""));
        readTimeout.ifPresent(value -> given.put(IngressAddon.READ_TIMEOUT, value.strip()));
        options.requireValid();
        try (var client = cluster.client()) {
            return options.run(cluster, client, Change.enable(name, given));
        }
    }

    @Command(
            name = "disable",
            description = "Removes a built-in add-on, as `remove` does.",
            mixinStandardHelpOptions = true)
    int disable(
            @Parameters(paramLabel = "NAME", description = "the add-on") String name,
            @Option(names = "--delete-data", description = "also delete its namespace")
                    boolean deleteData,
            @Mixin AddonOptions options)
            throws IOException, InterruptedException {
        return remove(name, deleteData, false, Optional.empty(), options);
    }
}
