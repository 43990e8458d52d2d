package io.trireme.deploy;

import static com.google.common.collect.Sets.symmetricDifference;
import static com.google.common.collect.Sets.union;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Primitives;

import io.trireme.deploy.manual.Commands;
import io.trireme.deploy.manual.Examples;
import io.trireme.deploy.manual.ManualPage;
import io.trireme.deploy.manual.Overview;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ScopeType;

import java.lang.reflect.Field;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The conventions of docs/reference/cli.md, for all commands that the help shows. A command counts
 * as one that changes a cluster and has a result, unless a list below says otherwise.
 */
final class CommandConventionsTest {
    private static final Set<String> COMPONENTS =
            names("server, agent, hollow-nodes, balancer, haproxy");

    private static final Set<String> WITHOUT_RESULT = names("console, logs");

    private static final Set<String> READ_ONLY =
            names(
                    """
                    status, console, logs, explain, history, kubeconfig, support-bundle, chaos list,
                    token list, config get, config diff, addon list, upgrade check, operation status,
                    operation watch, store env, store member list, backup list, backup status,
                    backup verify, volume list, certificates list, certificates status,
                    secrets status, secrets save-recovery-key\
                    """);

    /** It deletes the pods that it creates. */
    private static final Set<String> WITHOUT_LASTING_CHANGE = names("check");

    /** These work on this machine, on files, or on the machines of a chaos target. */
    private static final Set<String> NOT_CLUSTER_WIDE =
            names(
                    """
                    up, down, logs, image import, init, join, leave, set-address, import, recover,
                    pki, prepare, store recover, backup restore, chaos run, chaos life, chaos list\
                    """);

    private static final Set<String> IRREVERSIBLE =
            names(
                    """
                    down, leave, recover, upgrade apply, upgrade finish, operation abort,
                    addon remove, addon disable, store member remove, backup purge, secrets rotate,
                    certificates rotate-ca, volume restore\
                    """);

    /** Released flags whose format differs from that of their namesakes. Add none. */
    private static final Set<String> RELEASED_EXCEPTIONS =
            names(
                    "token create --server, pki --server, kubeconfig --server, recover --address, agent --token, import --to");

    /** These are spelled as in Helm. */
    private static final Set<String> HELM_FLAGS = names("addon add -f, addon add --version");

    private static final CommandLine ROOT = Trireme.commandLine();

    @Test
    void everyCommandIsInOneGroup() {
        assertEquals(
                all().filter(command -> command.parent().parent() == null)
                        .map(CommandSpec::name)
                        .sorted()
                        .toList(),
                Overview.groups().stream()
                        .flatMap(group -> group.commands().stream())
                        .sorted()
                        .toList());
    }

    @Test
    void everyCommandShowsAnExampleInItsHelpAndInTheManualPage() {
        assertLackedOnlyBy(
                Set.of(),
                command -> command.commandLine().getUsageMessage().contains("\nExamples:\n  # "));
        assertEquals(
                runnable().count(),
                ManualPage.of(ROOT.getCommandSpec()).lines().filter(".EX"::equals).count());
    }

    @Test
    void everyExampleParsesAndUsesCurrentSpellings() {
        for (String example : Examples.all()) {
            String arguments = example.replaceFirst("^# .*\\.\n(sudo )?trireme ", "");
            CommandLine command =
                    ROOT.parseArgs(arguments.split("[\\s\\\\]+", -1)).asCommandLineList().getLast();

            assertTrue(runnable().anyMatch(command.getCommandSpec()::equals), example);
            assertTrue(
                    command.getParseResult().matchedOptions().stream()
                            .noneMatch(OptionSpec::hidden),
                    example);
        }
    }

    @Test
    void clusterWideCommandsChooseTheirClusterInOneWay() {
        assertLackedOnlyBy(
                union(COMPONENTS, NOT_CLUSTER_WIDE),
                command ->
                        Stream.of("--dir", "--config", "--kubeconfig", "--context")
                                .allMatch(flag -> has(command, flag, "ClusterTarget")));
    }

    @Test
    void everyResultCanBeJson() {
        assertLackedOnlyBy(
                union(COMPONENTS, WITHOUT_RESULT), command -> has(command, "-o", "ReportFormat"));
    }

    @Test
    void everyChangeHasADryRun() {
        assertLackedOnlyBy(
                union(COMPONENTS, union(READ_ONLY, WITHOUT_LASTING_CHANGE)),
                command -> command.findOption("--dry-run") != null);
    }

    @Test
    void irreversibleChangesAskWithTheOnePrompt() {
        assertLackedOnlyBy(
                Set.of(),
                command ->
                        has(command, "-y", "Prompt")
                                || (command.findOption("--yes") == null
                                        && !IRREVERSIBLE.contains(name(command))));
    }

    @Test
    void flagHasOneFormatEverywhere() {
        var formats = new TreeMap<String, Map<String, String>>();
        for (CommandSpec command : runnable().toList()) {
            for (OptionSpec option : Commands.options(command)) {
                for (String flag : option.names()) {
                    if (!union(RELEASED_EXCEPTIONS, HELM_FLAGS)
                            .contains(name(command) + " " + flag)) {
                        formats.computeIfAbsent(flag, _ -> new TreeMap<>())
                                .put(format(option), name(command));
                    }
                }
            }
        }
        formats.values().removeIf(uses -> uses.size() == 1);

        assertEquals(Map.of(), formats);
    }

    @Test
    void everyFlagIsSpelledAndDescribedAlike() {
        assertLackedOnlyBy(
                Set.of(),
                command ->
                        Commands.options(command).stream()
                                .allMatch(CommandConventionsTest::isWellFormed));
    }

    /** Otherwise the parser would accept the flag before a subcommand that ignores it. */
    @Test
    void flagsOfAParentReachItsSubcommands() {
        for (CommandSpec parent : all().filter(one -> !one.subcommands().isEmpty()).toList()) {
            for (OptionSpec option : parent.options()) {
                assertTrue(
                        option.usageHelp()
                                || option.versionHelp()
                                || option.scopeType() == ScopeType.INHERIT,
                        name(parent) + " " + option.longestName());
            }
        }
    }

    private static boolean isWellFormed(OptionSpec option) {
        return option.longestName().matches("-(-[a-z0-9]+)+")
                && option.description().length > 0
                && (option.arity().max() == 0 || !option.paramLabel().startsWith("<"));
    }

    private static String format(OptionSpec option) {
        // A URL looks the same whether picocli or the command parses it.
        Class<?> type =
                option.auxiliaryTypes()[0] == URI.class ? String.class : option.auxiliaryTypes()[0];
        String letter =
                option.shortestName().length() == 2 ? String.join(", ", option.names()) : "";
        return letter
                + (option.arity().max() == 0
                        ? " switch"
                        : " " + option.paramLabel() + " " + Primitives.wrap(type));
    }

    private static boolean has(CommandSpec command, String flag, String mixin) {
        OptionSpec option = command.findOption(flag);
        return option != null
                && option.userObject() instanceof Field field
                && field.getDeclaringClass().getSimpleName().equals(mixin);
    }

    /** The comparison is exact, so an exemption that is no longer needed fails too. */
    private static void assertLackedOnlyBy(Set<String> exempt, Predicate<CommandSpec> rule) {
        Set<String> lacking =
                runnable()
                        .filter(rule.negate())
                        .map(CommandConventionsTest::name)
                        .collect(Collectors.toSet());
        assertEquals(Set.of(), symmetricDifference(exempt, lacking));
    }

    private static Stream<CommandSpec> all() {
        return Commands.tree(ROOT.getCommandSpec()).skip(1).filter(one -> !one.helpCommand());
    }

    private static Stream<CommandSpec> runnable() {
        return all().filter(command -> Commands.children(command).isEmpty());
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("trireme ".length());
    }

    private static Set<String> names(String list) {
        return Set.of(list.split(",\\s"));
    }
}
