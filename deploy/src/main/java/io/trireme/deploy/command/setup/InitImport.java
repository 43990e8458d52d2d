package io.trireme.deploy.command.setup;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ShellText;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.machine.install.Init;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.MachineSpec;
import io.trireme.machine.install.Restore;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.protection.importing.Import;
import io.trireme.protection.importing.ImportedSettings;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code init --import}: an import into a temporary backup, and {@code init --restore} from it. */
final class InitImport {
    private static final Path WORK = MachineFiles.SYSTEM.importWork();

    /** The cluster-wide keys that {@code init} applies without the import. */
    private static final List<String> APPLIED_BY_INIT =
            List.of("api-virtual-ip", "archive-url", "encryption-provider-config");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--import",
            paramLabel = "SOURCE",
            description =
                    "create the cluster from a kubeadm or k3s cluster's etcd snapshot or etcd URL; needs --old-pki")
    private Optional<String> source = Optional.empty();

    @Mixin private ImportOptions options;

    boolean isGiven() {
        return source.isPresent();
    }

    void requireValid() {
        for (String argument : spec.commandLine().getParseResult().originalArgs()) {
            String value = argument.replaceFirst("^--[\\w-]+=", "");
            if (Path.of(value).toAbsolutePath().normalize().startsWith(WORK)) {
                throw new ConfigException(
                        "`init` uses %s for temporary files, and deletes it; move your files elsewhere, and run the command from another directory"
                                .formatted(WORK));
            }
        }
        if (isGiven() && spec.commandLine().getParseResult().hasMatchedOption("--restore")) {
            throw new ParameterException(
                    spec.commandLine(), "pass --import or --restore, not both");
        }
        if (!isGiven() && options.isAnyGiven()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--old-pki, --encryption-provider-config, --etcd-* and --allow-loss need --import");
        }
    }

    /** The machine's lock keeps other runs out of the temporary directory. */
    Init.JoinCommands init(
            Machine machine,
            MachineSpec own,
            Optional<Duration> tokenLifetime,
            Consumer<String> out)
            throws IOException, InterruptedException {
        if (Files.exists(WORK)) {
            PrivateFolder.delete(WORK);
        }
        PrivateFolder.make(WORK);
        // This runs after the import has deleted its own files, also after Ctrl-C.
        WORK.toFile().deleteOnExit();
        var settings = new TreeMap<>(own.settings());
        settings.keySet().removeIf(key -> !isImported(key));
        try (var work = new Import(WORK, InstantSource.system().instant())) {
            Import.Converted converted = options.read(work, source.orElseThrow(), settings, out);
            options.requireComplete(converted);
            Path files = converted.write();
            var restore =
                    Restore.of(
                            RestorePoint.read(
                                    files.resolve(Import.BACKUP), RecoveryKeys.ofServer(files)));
            ImportedSettings found = converted.report().settings();
            var init =
                    new Init(
                            machine,
                            with(own, found),
                            Optional.of(
                                    restore.importedFrom(
                                            source.orElseThrow(), found.destinations())));
            return with(init.run(tokenLifetime), own, found);
        }
    }

    /**
     * Without these options, a node would run its own add-ons beside the imported ones. If this
     * server has no agent because a kubelet still runs, neither have the next ones.
     */
    static Init.JoinCommands with(Init.JoinCommands join, MachineSpec own, ImportedSettings found) {
        String options =
                found.agentArguments().stream()
                        .map(argument -> " " + ShellText.quoted("--agent-arg=" + argument))
                        .collect(Collectors.joining());
        return new Init.JoinCommands(
                join.server() + (own.agent() ? options : " --no-agent"), join.worker() + options);
    }

    /** Adds the detected names, and the agent's options that the operator has not given. */
    static MachineSpec with(MachineSpec own, ImportedSettings found) {
        // --disable may be repeated, and then adds up.
        List<String> given =
                own.agentArguments().stream()
                        .map(InitImport::optionName)
                        .filter(name -> !name.equals("--disable"))
                        .toList();
        Stream<String> added =
                found.agentArguments().stream()
                        .filter(argument -> own.agent() && !given.contains(optionName(argument)))
                        .filter(argument -> !own.agentArguments().contains(argument));
        // The backup has copies of these files, which joining servers receive.
        var settings = new TreeMap<>(own.settings());
        settings.keySet().removeIf(key -> isImported(key) && ConfigKeys.namesFile(key));
        return new MachineSpec(
                own.name(),
                own.address(),
                own.server(),
                own.agent(),
                found.certificateNames(List.of(own.name(), own.address()), own.names()),
                settings,
                Stream.concat(own.agentArguments().stream(), added).toList());
    }

    private static String optionName(String argument) {
        return argument.split("=", 2)[0];
    }

    private static boolean isImported(String key) {
        return ConfigKeys.isClusterWide(key) && !APPLIED_BY_INIT.contains(key);
    }
}
