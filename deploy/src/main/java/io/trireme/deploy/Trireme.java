package io.trireme.deploy;

import io.trireme.config.ConfigException;
import io.trireme.config.Values;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.access.CertificatesCommand;
import io.trireme.deploy.command.access.KubeconfigCommand;
import io.trireme.deploy.command.access.PkiCommand;
import io.trireme.deploy.command.access.SecretsCommand;
import io.trireme.deploy.command.backup.BackupCommand;
import io.trireme.deploy.command.backup.HistoryCommand;
import io.trireme.deploy.command.backup.RecoverCommand;
import io.trireme.deploy.command.backup.RevertCommand;
import io.trireme.deploy.command.backup.UndeleteCommand;
import io.trireme.deploy.command.change.AddonCommand;
import io.trireme.deploy.command.change.ConfigCommand;
import io.trireme.deploy.command.change.OperationCommand;
import io.trireme.deploy.command.change.RestartCommand;
import io.trireme.deploy.command.change.StoreCommand;
import io.trireme.deploy.command.change.UpgradeCommand;
import io.trireme.deploy.command.inspect.ChaosCommand;
import io.trireme.deploy.command.inspect.CheckCommand;
import io.trireme.deploy.command.inspect.ConsoleCommand;
import io.trireme.deploy.command.inspect.ExplainCommand;
import io.trireme.deploy.command.inspect.StatusCommand;
import io.trireme.deploy.command.inspect.SupportBundleCommand;
import io.trireme.deploy.command.local.DownCommand;
import io.trireme.deploy.command.local.ImageCommand;
import io.trireme.deploy.command.local.LogsCommand;
import io.trireme.deploy.command.local.RelayCommand;
import io.trireme.deploy.command.local.TrainingLoadCommand;
import io.trireme.deploy.command.local.UpCommand;
import io.trireme.deploy.command.run.AgentCommand;
import io.trireme.deploy.command.run.BalancerCommand;
import io.trireme.deploy.command.run.HaproxyCommand;
import io.trireme.deploy.command.run.HollowNodesCommand;
import io.trireme.deploy.command.run.ServerCommand;
import io.trireme.deploy.command.setup.ImportCommand;
import io.trireme.deploy.command.setup.InitCommand;
import io.trireme.deploy.command.setup.JoinCommand;
import io.trireme.deploy.command.setup.LeaveCommand;
import io.trireme.deploy.command.setup.PrepareCommand;
import io.trireme.deploy.command.setup.SetAddressCommand;
import io.trireme.deploy.command.setup.TokenCommand;
import io.trireme.deploy.command.volume.VolumeCommand;
import io.trireme.deploy.manual.HelpLayout;
import io.trireme.deploy.manual.Overview;

import org.slf4j.bridge.SLF4JBridgeHandler;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;

/** The command line. A wrong use or configuration ends with one sentence and a code of its own. */
@Command(
        name = "trireme",
        description = "A highly available Kubernetes with its store built in.",
        subcommands = {
            InitCommand.class,
            JoinCommand.class,
            PrepareCommand.class,
            LeaveCommand.class,
            RecoverCommand.class,
            KubeconfigCommand.class,
            UpCommand.class,
            StatusCommand.class,
            ConsoleCommand.class,
            ExplainCommand.class,
            HistoryCommand.class,
            RevertCommand.class,
            UndeleteCommand.class,
            CheckCommand.class,
            ChaosCommand.class,
            DownCommand.class,
            LogsCommand.class,
            SupportBundleCommand.class,
            ImageCommand.class,
            AddonCommand.class,
            StoreCommand.class,
            ImportCommand.class,
            UpgradeCommand.class,
            ConfigCommand.class,
            RestartCommand.class,
            OperationCommand.class,
            SecretsCommand.class,
            BackupCommand.class,
            VolumeCommand.class,
            PkiCommand.class,
            CertificatesCommand.class,
            SetAddressCommand.class,
            ServerCommand.class,
            AgentCommand.class,
            TokenCommand.class,
            HollowNodesCommand.class,
            BalancerCommand.class,
            HaproxyCommand.class,
            RelayCommand.class,
            TrainingLoadCommand.class,
            CommandLine.HelpCommand.class
        },
        mixinStandardHelpOptions = true,
        versionProvider = BuildVersion.class)
public final class Trireme implements Runnable {
    /** A wrong configuration, as sysexits.h numbers it. */
    private static final int EXIT_CONFIG = 78;

    @Spec private CommandSpec spec;

    private Trireme() {}

    public static void main(String[] args) {
        if (args.length == 0
                || (args.length == 1 && Set.of("help", "--help", "-h").contains(args[0]))) {
            System.out.print(Overview.text());
            return;
        }
        System.exit(execute(args));
    }

    /** Runs a command in this process, and returns its exit code. */
    static int execute(String... args) {
        if (args[0].equals("status")) {
            ClientWarmUp.start();
        }
        // Netty and the JDK's TLS put each key into a key store in memory. To encrypt it there
        // guards nothing, and with the usual 10,000 rounds it took a seventh of what a start
        // computes.
        System.setProperty("keystore.pkcs12.keyPbeIterationCount", "1");
        // Before anything of gRPC, which logs by java.util.logging.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        return commandLineFor(args[0]).execute(args);
    }

    /** Without a command: what there is. */
    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    static CommandLine commandLine() {
        return configured(new CommandLine(new Trireme()));
    }

    /** Builds only the named command, if it exists: building all initializes most of Trireme. */
    static CommandLine commandLineFor(String name) {
        return switch (name) {
            case "help" -> commandLine();
            case "--version", "-V" ->
                    configured(
                            new CommandLine(
                                    emptyRoot()
                                            .mixinStandardHelpOptions(true)
                                            .versionProvider(new BuildVersion())));
            // The agent runs without the servers' libraries, so it must not load the other
            // commands.
            case "agent" -> withOnly(AgentCommand.class);
            default ->
                    Arrays.stream(Trireme.class.getAnnotation(Command.class).subcommands())
                            .filter(type -> type.getAnnotation(Command.class).name().equals(name))
                            .findFirst()
                            .map(Trireme::withOnly)
                            .orElseGet(Trireme::commandLine);
        };
    }

    private static CommandLine withOnly(Class<?> command) {
        return configured(new CommandLine(emptyRoot()).addSubcommand(command));
    }

    private static CommandSpec emptyRoot() {
        return CommandSpec.create().name("trireme");
    }

    private static CommandLine configured(CommandLine root) {
        HelpLayout.apply(root);
        return root.registerConverter(Path.class, Values::path)
                .setParameterExceptionHandler((exception, _) -> wrongUse(exception))
                .setExecutionExceptionHandler((exception, commandLine, _) -> {
                    String why = ErrorMessages.of(exception);
                    if (why.isEmpty()) {
                        throw exception;
                    }
                    commandLine.getErr().println("trireme: " + why);
                    return exception instanceof ConfigException
                                    || exception instanceof RejectedException
                            ? EXIT_CONFIG
                            : 1;
                });
    }

    /**
     * picocli also suggests a command that has only one pair of letters in common with the word.
     */
    private static boolean sharesMostLetters(String command, String word) {
        return 2 * command.chars().filter(letter -> word.indexOf(letter) >= 0).count()
                >= command.length();
    }

    private static int wrongUse(ParameterException exception) {
        var commandLine = exception.getCommandLine();
        var err = commandLine.getErr();
        if (exception instanceof UnmatchedArgumentException unmatched
                && commandLine.getParent() == null) {
            String alike =
                    unmatched.getSuggestions().stream()
                            .filter(commandLine.getSubcommands()::containsKey)
                            .filter(name ->
                                    sharesMostLetters(name, unmatched.getUnmatched().getFirst()))
                            .findFirst()
                            .map(name -> "; is it " + name + "?")
                            .orElse("");
            err.println(
                    "trireme: there is no command \""
                            + unmatched.getUnmatched().getFirst()
                            + '"'
                            + alike);
        } else {
            err.println("trireme: " + exception.getMessage());
        }
        err.println("See: " + commandLine.getCommandSpec().qualifiedName() + " --help");
        return commandLine.getCommandSpec().exitCodeOnInvalidInput();
    }
}
