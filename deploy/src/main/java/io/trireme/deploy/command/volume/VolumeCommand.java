package io.trireme.deploy.command.volume;

import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.protection.volume.ClaimStatus;
import io.trireme.protection.volume.VolumeRequest;
import io.trireme.protection.volume.VolumeRequest.Verb;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** {@code trireme volume}. */
@Command(
        name = "volume",
        description = "Lists, backs up, restores and moves the volumes of the class local.",
        mixinStandardHelpOptions = true)
public final class VolumeCommand extends CommandGroup {
    @Command(
            name = "list",
            description = {
                "Lists the claims, with their nodes, their usage and their newest copies.",
                "With a claim, it lists that claim's copies."
            },
            mixinStandardHelpOptions = true)
    int list(@Mixin ClaimOptions claim, @Mixin ReportFormat output, @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var client = claim.cluster().client(timeout.orElse(ClaimOptions.TIMEOUT))) {
            var all = VolumeListing.read(client);
            List<ClaimStatus> items = all.items().stream().filter(claim::selects).toList();
            if (claim.isNamed() && items.isEmpty()) {
                throw new RejectedException(
                        "the namespace %s has no claim %s with a local volume"
                                .formatted(claim.namespace(), claim.name()));
            }
            var listing =
                    new VolumeRequest.Claims(items, all.problems(), all.offSite(), all.warning());
            output.print(
                    out(),
                    listing,
                    VolumeListing.text(listing)
                            + (claim.isNamed() ? VolumeListing.copies(items.getFirst()) : ""));
            return 0;
        }
    }

    @Command(
            name = "backup",
            description = {
                "Copies a claim's volume to the off-site archive now, with the other claims of its pods.",
                "The pods are paused while the last changes are copied, for at most 10 s."
            },
            mixinStandardHelpOptions = true)
    int backup(
            @Mixin ClaimOptions claim,
            @Option(
                            names = "--all",
                            description = "all claims that have not opted out, in all namespaces")
                    boolean all,
            @Mixin TaskOptions task)
            throws IOException, InterruptedException {
        claim.requireNamedUnless(all);
        return task.run(
                claim.cluster(), VolumeRequest.of(Verb.BACKUP, claim.namespace(), claim.name()));
    }

    @Command(
            name = "restore",
            description = {
                "Returns a claim to a copy, by default its newest. Its pods are deleted once the copy is on the node.",
                "The node keeps the replaced files like those of a deleted volume."
            },
            mixinStandardHelpOptions = true)
    int restore(@Mixin ClaimOptions claim, @Mixin RestoreChoice choice, @Mixin TaskOptions task)
            throws IOException, InterruptedException {
        return task.run(claim.cluster(), choice.request(claim));
    }

    @Command(
            name = "move",
            description = {
                "Moves a claim's volume to another node, without loss. It needs no off-site archive.",
                "Its pods are deleted, and their successors start there once the data has arrived."
            },
            mixinStandardHelpOptions = true)
    int move(
            @Mixin ClaimOptions claim,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "NODE",
                            description = "the new node")
                    String node,
            @Mixin TaskOptions task)
            throws IOException, InterruptedException {
        claim.requireNamedUnless(false);
        return task.run(
                claim.cluster(),
                new VolumeRequest(
                        Verb.MOVE,
                        claim.namespace(),
                        claim.name(),
                        node,
                        "",
                        Optional.empty(),
                        ""));
    }

    @Command(
            name = "cancel",
            description =
                    "Cancels a claim's backup, restore or move. The volume stays on its former node.",
            mixinStandardHelpOptions = true)
    int cancel(@Mixin ClaimOptions claim, @Mixin TaskOptions task)
            throws IOException, InterruptedException {
        claim.requireNamedUnless(false);
        return task.run(
                claim.cluster(), VolumeRequest.of(Verb.CANCEL, claim.namespace(), claim.name()));
    }
}
