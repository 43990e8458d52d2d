package io.trireme.deploy.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The commands that are about the store; alone it says which there are. */
@Command(
        name = "store",
        description = "Manages the store of a cluster.",
        subcommands = {
            StoreEnvCommand.class,
            StoreMemberCommand.class,
            StoreMoveLeaderCommand.class,
            StoreBackupCommand.class,
            StoreBackupsCommand.class,
            StoreRestoreCommand.class,
            StoreRecoverCommand.class
        },
        mixinStandardHelpOptions = true)
public final class StoreCommand implements Runnable {
    @Spec private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
