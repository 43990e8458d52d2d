package io.trireme.deploy.command.change;

import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.backup.StoreRecoverCommand;

import picocli.CommandLine.Command;

/** The commands that are about the store; alone it says which there are. */
@Command(
        name = "store",
        description = "Manages the store of a cluster.",
        subcommands = {
            StoreEnvCommand.class,
            StoreMemberCommand.class,
            StoreMoveLeaderCommand.class,
            StoreRecoverCommand.class
        },
        mixinStandardHelpOptions = true)
public final class StoreCommand extends CommandGroup {}
