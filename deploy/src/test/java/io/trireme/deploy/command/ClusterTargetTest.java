package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.MachineFiles;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The choice between two clusters, a and b. In a row, {@code @} is the test's directory. */
final class ClusterTargetTest {
    @TempDir private static Path root;
    private static LocalCluster a;
    private static LocalCluster b;

    private final StringWriter err = new StringWriter();

    @CommandLine.Command
    static final class AnyCommand {
        @CommandLine.Mixin ClusterTarget cluster;
    }

    @BeforeAll
    static void create() throws IOException {
        a = LocalCluster.forThisProcess(root.resolve("a"), 1);
        b = LocalCluster.forThisProcess(root.resolve("b"), 1);
        write("home/.kube/config", Files.readString(b.kubeconfig()));
        write(
                "other",
                "\ufeff"
                        + Files.readString(b.kubeconfig())
                                .replace(": trireme", ": other")
                                .replace("\n", "\r\n"));
        write(
                "viewer",
                Files.readString(a.kubeconfig())
                        .replaceAll("client-certificate-data.*\\s+client-key-data.*", "token: t"));
        write(
                "prefixed",
                Files.readString(b.kubeconfig()).replaceAll("server: .*", "$0/clusters/b"));
        write("empty", "");
        write("worker/etc/trireme/agent.env", "");
        write(
                "server/etc/trireme/server.yaml",
                """
                name: installed
                cluster-id: %s
                data-dir: data
                pki-dir: %s
                members: {installed: "127.0.0.1:2380"}
                api-bind: %s
                """
                        .formatted(
                                b.layout().clusterId(),
                                b.admin().ca().getParent(),
                                b.layout().balancer()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # local | machine | KUBECONFIG | flags | cluster | as the kubeconfig's user | note
                    - | -      | ''                          | ''                                  | b | true  | ''
                    - | -      | @/no:@/empty:@/a/kubeconfig | ''                                  | a | true  | ''
                    - | -      | @/viewer:@/b/kubeconfig     | ''                                  | a | true  | ''
                    - | -      | @/other:@/viewer            | ''                                  | b | true  | ''
                    - | -      | @/viewer:@/other            | --context other                     | b | true  | ''
                    - | -      | @/other                     | --kubeconfig @/viewer               | a | true  | ''
                    a | -      | ''                          | ''                                  | a | false | --context trireme
                    a | -      | @/a/kubeconfig              | ''                                  | a | false | ''
                    a | -      | @/other                     | ''                                  | b | true  | from KUBECONFIG, not
                    a | -      | @/viewer                    | ''                                  | a | true  | ''
                    a | -      | @/other                     | --dir @/a                           | a | false | ''
                    a | server | @/other                     | ''                                  | b | false | ''
                    a | server | @/server/etc/trireme/admin.kubeconfig | ''                        | b | false | ''
                    a | -      | ''                          | --context trireme                   | b | true  | ''
                    a | -      | ''                          | --kubeconfig @/other                | b | true  | ''
                    a | -      | ''                          | --kubeconfig @/a/kubeconfig         | a | false | ''
                    a | -      | ''                          | --kubeconfig @/viewer               | a | true  | ''
                    a | -      | ''                          | --dir @/a --kubeconfig @/viewer     | a | true  | ''
                    a | -      | ''                          | --dir @/b --kubeconfig @/other      | b | false | ''
                    a | server | ''                          | ''                                  | a | false | --config
                    - | server | @/viewer                    | ''                                  | a | true  | from KUBECONFIG, not
                    - | server | ''                          | --kubeconfig @/a/kubeconfig         | a | true  | ''
                    - | server | ''                          | --kubeconfig @/other                | b | false | ''
                    - | worker | ''                          | ''                                  | b | true  | is a worker
                    """)
    void chooses(
            String local,
            String machine,
            String variable,
            String flags,
            String cluster,
            boolean remote,
            String note) {
        ClusterTarget target = target(local, machine, variable, flags);

        assertEquals(
                List.of((cluster.equals("a") ? a : b).layout().balancer().url()),
                target.endpoint().servers());
        assertEquals(remote, target.isRemote());
        assertEquals(note.isEmpty() ? 0 : 1, err.toString().lines().count(), err::toString);
        assertTrue(err.toString().contains(note), err::toString);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    - | -      | @/no | ''                                          | no cluster in
                    - | worker | @/no | ''                                          | run this command on a server
                    a | -      | @/no | ''                                          | no file of KUBECONFIG exists
                    - | server | @/no | ''                                          | no file of KUBECONFIG exists
                    a | -      | @/empty | ''                                       | current-context is not set
                    a | -      | @/other | ''                                       | address or CA differs
                    a | -      | @/no | --context trireme                           | no file of KUBECONFIG exists
                    a | -      | ''   | --context typo                              | context "typo" is not defined
                    a | -      | ''   | --context=                                  | must not be empty
                    a | -      | ''   | --kubeconfig @/no                           | no such file
                    a | -      | ''   | --kubeconfig @/prefixed                     | without a path
                    a | -      | ''   | --dir @/no                                  | no cluster in
                    a | -      | ''   | --dir @/a --context trireme                 | address or CA differs
                    a | -      | ''   | --dir @/a --config @/b/server-1/server.yaml | name different clusters
                    a | -      | ''   | --kubeconfig @/other                        | address or CA differs
                    - | -      | ''   | ''                                          | needs the files of
                    """)
    void commandThatNeedsFilesNeverGetsThoseOfAnotherCluster(
            String local, String machine, String variable, String flags, String message) {
        var failure =
                assertThrows(RuntimeException.class, target(local, machine, variable, flags)::own);
        assertTrue(failure.getMessage().contains(message), failure::toString);
    }

    @Test
    void contextNeverGetsTheClusterOfAnotherFile() throws IOException {
        write(
                "renamed",
                """
                current-context: staging
                contexts: [{name: staging, context: {cluster: trireme, user: trireme-admin}}]
                clusters: [{name: trireme, cluster: {server: "https://127.0.0.1:1"}}]
                """);
        write(
                "switched",
                Files.readString(a.kubeconfig())
                        .replaceAll("current-context:.*", "current-context: staging"));

        for (ClusterTarget target :
                List.of(
                        target("-", "-", "@/a/kubeconfig:@/b/kubeconfig", "--context trireme"),
                        target("-", "-", "@/a/kubeconfig:@/renamed", "--context staging"),
                        target("-", "-", "@/switched:@/renamed", ""))) {
            var failure = assertThrows(ConfigException.class, target::endpoint);
            assertTrue(failure.getMessage().contains("use one file"), failure::toString);
        }
    }

    @Test
    void ownKubeconfigThatWasSwitchedToAnotherClusterSelectsThatOne() throws IOException {
        var own = LocalCluster.forThisProcess(root.resolve("own"), 1);
        Files.writeString(own.kubeconfig(), Files.readString(b.kubeconfig()));

        ClusterTarget target = target("own", "-", own.kubeconfig().toString(), "");

        assertEquals(List.of(b.layout().balancer().url()), target.endpoint().servers());
    }

    @Test
    void hintOutlastsAChangeOfTheCurrentContext() {
        assertEquals(
                "./trireme status --context other",
                target("-", "-", "@/other:@/viewer", "").hint("status"));
    }

    @Test
    void hintOutlastsAVariableThatWasSetForOneCommand() {
        assertEquals(
                "./trireme status --kubeconfig " + root + "/viewer --context trireme",
                target("-", "-", "@/viewer", "").hint("status"));
    }

    @Test
    void stoppedClusterIsNotTakenForTheCopyOnItsPort() throws IOException {
        var stopped = LocalCluster.forThisProcess(root.resolve("stopped"), 1);
        write("stopped/logs/balancer.out", "");
        String flag = "--kubeconfig @/stopped/kubeconfig";
        assertFalse(target("stopped", "-", "", flag).isRemote());

        try (var copy = new ServerSocket()) {
            copy.bind(stopped.layout().balancer().socketAddress());
            ClusterTarget target = target("stopped", "-", "", "");

            assertThrows(RejectedException.class, target::client);
            assertThrows(RejectedException.class, target::endpoint);
            assertTrue(target("stopped", "-", "", flag).isRemote());

            stopped.processes().register("balancer", ProcessHandle.current());
            assertFalse(target("stopped", "-", "", flag).isRemote());
        }
    }

    @Test
    void ownKubeconfigInTheVariableGivesItsNamespace() throws IOException {
        LocalCluster c = LocalCluster.forThisProcess(root.resolve("c"), 1);
        String text = Files.readString(c.kubeconfig());
        write("c/kubeconfig", text.replaceFirst("(?m)^( +)user: .*", "$0\n$1namespace: shop"));

        assertEquals("shop", target("c", "-", "", "--kubeconfig @/c/kubeconfig").namespace());
        assertEquals("shop", target("c", "-", "@/c/kubeconfig", "").namespace());
        assertEquals("default", target("c", "-", "@/c/kubeconfig", "--dir @/c").namespace());
    }

    private ClusterTarget target(String local, String machine, String variable, String flags) {
        var environment =
                Map.of(
                        "HOME",
                        root + "/home",
                        "KUBECONFIG",
                        variable.replace("@", root.toString()));
        var target =
                new ClusterTarget(
                        new DefaultClusters(
                                root.resolve(local),
                                new MachineFiles(root.resolve(machine)),
                                environment));
        var command = new AnyCommand();
        command.cluster = target;
        new CommandLine(command)
                .setErr(new PrintWriter(err))
                .parseArgs(
                        Stream.of(flags.split(" "))
                                .filter(word -> !word.isEmpty())
                                .map(word -> word.replace("@", root.toString()))
                                .toArray(String[]::new));
        return target;
    }

    private static void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }
}
