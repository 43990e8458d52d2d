package io.trireme.deploy.command.change;

import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.backup.BackupCreateCommand;
import io.trireme.deploy.command.backup.BackupRestoreCommand;
import io.trireme.deploy.command.backup.StoreBackupsCommand;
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
            StoreRecoverCommand.class,
            StoreCommand.BackupAlias.class,
            StoreBackupsCommand.class,
            StoreCommand.RestoreAlias.class
        },
        mixinStandardHelpOptions = true)
public final class StoreCommand extends CommandGroup {

    @Command(
            name = "backup",
            hidden = true,
            description = "Deprecated: use `trireme backup create`.")
    static final class BackupAlias extends BackupCreateCommand {}

    @Command(
            name = "restore",
            hidden = true,
            description = "Deprecated: use `trireme backup restore`.")
    static final class RestoreAlias extends BackupRestoreCommand {}
}
