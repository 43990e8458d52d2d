package io.trireme.deploy.command.volume;

import io.trireme.protection.archive.RestoreTarget;
import io.trireme.protection.volume.VolumeRequest;
import io.trireme.protection.volume.VolumeRequest.Verb;

import picocli.CommandLine.Option;

import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Optional;

/** The options that choose a copy, and where it goes. */
final class RestoreChoice {
    @Option(
            names = "--copy",
            paramLabel = "ID",
            description = "the copy, as `volume list CLAIM` shows it")
    private String copy = "";

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "the last copy up to this time: RFC 3339, a local time, or like \"10m ago\"")
    private Optional<String> time = Optional.empty();

    @Option(
            names = "--to",
            paramLabel = "NODE",
            description =
                    "the node that gets the data (default: the volume's; with --lost, the one that the scheduler chooses for its pod)")
    private String node = "";

    @Option(
            names = "--as",
            paramLabel = "NEW_CLAIM",
            description = "create this claim from the copy, and leave CLAIM as it is")
    private String newClaim = "";

    @Option(
            names = "--lost",
            description =
                    "declare that the data is lost, because its node is gone for good or was reinstalled")
    private boolean lost;

    @Option(names = "--all", description = "with --lost: all claims whose data no ready node has")
    private boolean all;

    VolumeRequest request(ClaimOptions claim) {
        claim.requireNamedUnless(all);
        if (all && (!lost || !copy.isEmpty() || !node.isEmpty())) {
            throw claim.usage("--all needs --lost, and goes with neither --copy nor --to");
        } else if (lost && !newClaim.isEmpty()) {
            throw claim.usage("--as leaves the claim as it is, so leave out --lost");
        }
        return new VolumeRequest(
                lost ? Verb.REPLACE : Verb.RESTORE,
                claim.namespace(),
                claim.name(),
                node,
                copy,
                time.map(text ->
                        RestoreTarget.AtTime.parse(
                                        text,
                                        InstantSource.system().instant(),
                                        ZoneId.systemDefault())
                                .time()),
                newClaim);
    }
}
