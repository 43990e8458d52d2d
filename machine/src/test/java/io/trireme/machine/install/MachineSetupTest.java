package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.names.IpRange;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.CaHash;
import io.trireme.operations.join.JoinApi;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The settings, records and checks of a machine, without starting anything. */
@Tag("linux")
final class MachineSetupTest {
    @TempDir Path root;

    private static MachineSpec spec(
            String address, Map<String, String> settings, String... agentArguments) {
        return new MachineSpec(
                "a",
                address,
                true,
                true,
                List.of(),
                new TreeMap<>(settings),
                List.of(agentArguments));
    }

    private ServerConfig first(String address, String subnet, Map<String, String> settings)
            throws IOException {
        return ServerSettings.first(
                        new MachineFiles(root),
                        spec(address, settings),
                        IpRange.find(subnet).orElseThrow(),
                        "id")
                .validate();
    }

    private static void assertInvalid(String message, Executable call) {
        assertFails(ConfigException.class, message, call);
    }

    private static void assertRejected(String message, Executable call) {
        assertFails(RejectedException.class, message, call);
    }

    private static void assertFails(
            Class<? extends Exception> type, String message, Executable call) {
        var thrown = assertThrows(type, call);
        assertTrue(thrown.getMessage().contains(message), thrown::getMessage);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3, 10.1.2.3/32, 10.0.0.0/8, 10.244.0.0/16",
        "192.0.2.11, 192.0.2.11/32, 192.0.2.11/32, 10.244.0.0/16",
        "192.0.2.11, 192.0.2.0/24, 192.0.2.0/24, 10.244.0.0/16",
        "2001:db8::11, 2001:db8::/64, 2001:db8::/64, fd00:10:244::/56"
    })
    void firstServerMayCallTheNodesNetworkAndThePods(
            String address, String subnet, String nodes, String pods) throws IOException {
        var config = first(address, subnet, Map.of());
        assertEquals(List.of(nodes, pods, "kubelets"), config.outgoing().allowed());
        assertEquals(new HostPort(address, 6443), config.apiAdvertise());
    }

    @Test
    void anotherPluginsRestoredRangeMayContainTheMachine() throws IOException {
        var files = new MachineFiles(root);
        var range = Map.of("cluster-cidr", "192.168.0.0/16");
        var subnet = IpRange.find("192.168.1.0/24").orElseThrow();
        var pods = List.of("10.0.0.0/8");
        var config =
                ServerSettings.restored(
                                files,
                                spec("192.168.1.5", range, "--disable=network,dns"),
                                subnet,
                                "id",
                                pods)
                        .validate();
        assertEquals(
                List.of("192.168.0.0/16", "10.0.0.0/8", "kubelets"), config.outgoing().allowed());
        assertInvalid(
                "overlaps",
                () ->
                        ServerSettings.restored(
                                files,
                                spec("192.168.1.5", range, "--disable=network-policy"),
                                subnet,
                                "id",
                                pods));
    }

    @Test
    void joiningMachineMustBeOutsideTheClustersRanges() {
        var ranges =
                Map.of("cluster-cidr", "10.244.0.0/16,fd00::/56", "service-cidr", "10.96.0.0/16");
        var node = spec("10.244.7.5", Map.of(), "--max-pods=5");
        var ownPlugin = spec("10.244.7.5", Map.of(), "--disable=network");
        var pods = IpRange.find("10.244.7.0/24").orElseThrow();

        assertEquals(
                Optional.of(
                        "this machine's network 10.244.7.0/24 overlaps the cluster's cluster-cidr 10.244.0.0/16,fd00::/56, which cannot be changed; move the machine to another subnet"),
                ServerSettings.findOverlap(node, pods, ranges));
        assertTrue(
                ServerSettings.findOverlap(
                                ownPlugin, IpRange.find("10.0.0.0/8").orElseThrow(), ranges)
                        .orElseThrow()
                        .contains("service-cidr"));
        assertEquals(Optional.empty(), ServerSettings.findOverlap(ownPlugin, pods, ranges));
        assertEquals(Optional.empty(), ServerSettings.findOverlap(node, pods, Map.of()));
        assertEquals(
                Optional.empty(),
                ServerSettings.findOverlap(
                        node, IpRange.find("10.245.0.0/24").orElseThrow(), ranges));
    }

    @Test
    void anotherKubeletsFilesGiveAWarning() throws IOException {
        var warnings = new ArrayList<String>();
        var checks = new Preflight(warnings::add);
        Path stock = Files.createDirectory(root.resolve("kubelet"));
        new NodePreflight(checks).checkKubeletDirectory(stock, root.resolve("agent"));
        assertEquals(List.of(), warnings);

        Files.createDirectory(stock.resolve("pods"));
        new NodePreflight(checks).checkKubeletDirectory(stock, root.resolve("agent"));
        checks.requirePassed();
        assertTrue(warnings.getFirst().contains("mv " + stock), warnings::toString);
    }

    @Test
    void setReplacesADefaultAndWhatFollowsFromIt() throws IOException {
        var config =
                first(
                        "192.0.2.11",
                        "192.0.2.0/24",
                        Map.of("cluster-cidr", "10.32.0.0/12", "api-bind", "0.0.0.0:8443"));
        assertEquals(
                List.of("192.0.2.0/24", "10.32.0.0/12", "kubelets"), config.outgoing().allowed());
        assertEquals(8443, config.apiAdvertise().port());
    }

    @Test
    void virtualIpIsCertifiedUsedByClientsAndSharedWithJoiningServers() throws IOException {
        var config = first("192.0.2.11", "192.0.2.0/24", Map.of("api-virtual-ip", "192.0.2.10"));

        assertEquals(new HostPort("192.0.2.10", 6443), config.apiForClients());
        assertEquals(new HostPort("192.0.2.11", 6443), config.apiAdvertise());
        assertTrue(config.certificateAddresses().contains("192.0.2.10"));
        assertEquals("192.0.2.10", config.backups().clusterSettings().get("api-virtual-ip"));
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.10/24, etcd-bind, 127.0.0.1:2379, without a port or prefix length",
        "127.0.0.2, etcd-bind, 127.0.0.1:2379, must be an IP address of the servers' subnet",
        "192.0.2.11, etcd-bind, 127.0.0.1:2379, is a server's own address",
        "192.0.2.10, load-balancer-pool, 192.0.2.0/28, must be outside load-balancer-pool",
        "192.0.2.10, api-bind, 192.0.2.11:6443, api-bind must be 0.0.0.0:6443",
        "2001:db8::10, api-bind, 0.0.0.0:6443, api-bind must be [::]:6443"
    })
    void unusableVirtualIpIsRejected(String address, String key, String value, String message) {
        assertInvalid(
                message,
                () ->
                        first(
                                "192.0.2.11",
                                "192.0.2.0/24",
                                Map.of("api-virtual-ip", address, key, value)));
    }

    @Test
    void wrongSettingsAreNamed() {
        assertInvalid(
                "--set cluster-cidr=RANGE", () -> first("10.244.1.5", "10.244.1.0/24", Map.of()));
        assertInvalid(
                "the server's settings: unknown key colour",
                () -> first("192.0.2.11", "192.0.2.0/24", Map.of("colour", "red")));
        assertInvalid(
                "--set cannot change data-dir",
                () -> first("192.0.2.11", "192.0.2.0/24", Map.of("data-dir", "/srv")));
    }

    @Test
    void joiningServerCopiesTheClustersSettingsAndDropsJoinAfterwards() throws IOException {
        var cluster =
                new JoinApi.ServerSetup(
                        new TreeMap<>(),
                        new TreeMap<>(Map.of("cluster-id", "id", "service-cidr", "10.1.0.0/16")),
                        new TreeMap<>(Map.of("b", "192.0.2.12:2380")),
                        List.of(),
                        8443,
                        Optional.empty(),
                        Optional.empty(),
                        List.of());
        var settings =
                ServerSettings.joining(
                        new MachineFiles(root), spec("192.0.2.11", Map.of()), cluster);
        assertTrue(settings.validate().join());

        var joined =
                ServerConfig.load(
                        Files.writeString(
                                root.resolve("server.yaml"),
                                ServerSettings.withoutJoin(settings.text())),
                        List.of());
        assertFalse(joined.join());
        assertEquals("10.1.0.0/16", joined.serviceCidr());
        assertEquals(Set.of("a", "b"), joined.members().keySet());
        assertEquals("192.0.2.11:8443", joined.apiAdvertise().toString());
    }

    @Test
    void onlyTheSameCommandResumesAnInstallation() throws IOException {
        var files = new MachineFiles(root);
        var record = new InstallRecord("join", "--name a", "sha256:1");
        assertTrue(record.isNew(files));
        record.write(files);
        assertFalse(record.isNew(files));
        assertRejected(
                "another cluster",
                () -> new InstallRecord("join", "--name a", "sha256:2").isNew(files));
        assertRejected(
                "set up by `trireme join --name a`",
                () -> new InstallRecord("init", "--name a", "").isNew(files));
    }

    @Test
    void manualInstallationIsNotTakenOver() throws IOException {
        var files = new MachineFiles(root);
        Files.writeString(Files.createDirectories(files.store()).resolve("data"), "");
        assertRejected(
                files.store() + " exists", () -> new InstallRecord("init", "", "").isNew(files));
    }

    @Test
    void agentEnvSurvivesAnEditorAndTakesOnlyPlainWords() throws IOException {
        var files = new MachineFiles(root);
        var server = new HostPort("192.0.2.11", 6443);
        var env =
                AgentEnv.of(server, new CaHash("0"), spec("192.0.2.21", Map.of(), "--max-pods=50"));
        Files.createDirectories(files.etc());
        Files.writeString(files.agentEnv(), "\uFEFF" + env.text().replace("\n", "\r\n"));
        assertEquals(env, AgentEnv.read(files));
        assertInvalid(
                "must be one word",
                () ->
                        AgentEnv.of(
                                server, new CaHash("0"), spec("192.0.2.21", Map.of(), "--a\nB=c")));
        assertInvalid(
                "cannot set --data-dir",
                () ->
                        AgentEnv.of(
                                server,
                                new CaHash("0"),
                                spec("192.0.2.21", Map.of(), "--data-dir=/")));
    }

    @Test
    void addedServerComesFirstAndTheRestOfAgentEnvStays() throws IOException {
        var files = new MachineFiles(root);
        String text = "# SERVERS=old\r\nSERVERS=LIST\r\nCA_HASH=h\r\nTRIREME_HEAP_MAX=1g\r\n";
        Files.createDirectories(files.etc());
        Files.writeString(files.agentEnv(), text.replace("LIST", "\"https://192.0.2.11:6443\""));

        AgentEnv.addServer(files, new HostPort("2001:db8::21", 6443));

        assertEquals(
                text.replace("LIST", "https://[2001:db8::21]:6443,https://192.0.2.11:6443"),
                Files.readString(files.agentEnv()));
    }

    @Test
    void workerHasAnAgentAndNoServer() throws IOException {
        var files = new MachineFiles(root);
        Files.createDirectories(files.etc());
        assertFalse(files.isWorker());
        Files.createFile(files.agentEnv());
        assertTrue(files.isWorker());
        Files.createFile(files.serverConfig());
        assertFalse(files.isWorker());
    }

    @Test
    void warningsPassAndFailuresAreListedTogether() throws IOException {
        var warnings = new ArrayList<String>();
        var checks = new Preflight(warnings::add);
        var now = Instant.parse("2030-01-01T00:00:00Z");
        checks.checkSkew(now, now.plusSeconds(20), now.plusSeconds(30));
        checks.checkSkew(now, now.minusSeconds(60), now);
        new NodePreflight(checks).checkNoPods(List.of());
        checks.requirePassed();
        assertEquals(
                List.of(
                        "warning: the clock differs from the server's by 60 s; enable NTP on both machines"),
                warnings);

        checks.checkSkew(now, now.plusSeconds(600), now);
        checks.checkClock(Instant.EPOCH, now);
        new NodePreflight(checks).checkNoPods(List.of("default/web"));
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            checks.checkPort(new HostPort("127.0.0.1", taken.getLocalPort()), "Raft");
        }
        for (String failure :
                List.of(
                        "by 600 s",
                        "before this program was built",
                        "for Raft",
                        "such as default/web")) {
            assertRejected(failure, checks::requirePassed);
        }
    }

    @Test
    void anotherPodNetworkGetsAWarning() {
        var warnings = new ArrayList<String>();
        var checks = new Preflight(warnings::add);
        new NodePreflight(checks).checkPodNetwork(Set.of(AgentConfig.Part.DNS));
        assertEquals(List.of(), warnings);
        new NodePreflight(checks).checkPodNetwork(Set.of(AgentConfig.Part.NETWORK));
        assertTrue(warnings.getFirst().contains("allowed-destinations"));
    }

    @Test
    void proxyThatKubectlWouldUseIsAWarning() {
        var warnings = new ArrayList<String>();
        var checks = new Preflight(warnings::add);
        var api = new HostPort("192.0.2.11", 6443);
        checks.checkProxy(api, Map.of());
        checks.checkProxy(api, Map.of("HTTPS_PROXY", "proxy:3128", "no_proxy", "192.0.2.0/24"));
        assertEquals(List.of(), warnings);

        checks.checkProxy(api, Map.of("https_proxy", "proxy:3128"));

        assertTrue(warnings.getFirst().endsWith("add 192.0.2.11 to NO_PROXY"));
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, 24, 1, 10.244.0.0/16",
        "192.0.2.1, 24, 204, 10.244.0.0/16",
        "192.0.2.1, 24, 205, 10.244.0.0/15",
        "192.0.2.1, 24, 5000, 10.224.0.0/11",
        "192.0.2.1, 25, 50000, 10.128.0.0/9",
        "2001:db8::1, 24, 5000, fd00:10:244::/51"
    })
    void podRangeFollowsTheExpectedNodes(String address, String mask, int nodes, String range)
            throws IOException {
        var sized =
                ExpectedNodes.apply(spec(address, Map.of("node-cidr-mask-size-ipv4", mask)), nodes);

        assertEquals(range, sized.settings().get("cluster-cidr"));
    }

    @Test
    void expectedNodesMustFit() throws IOException {
        var usual = spec("192.0.2.1", Map.of());
        // The Service range takes half of it.
        var chosen = spec("192.0.2.1", Map.of("cluster-cidr", "10.96.0.0/15"));

        assertEquals(chosen, ExpectedNodes.apply(chosen, 256));
        assertInvalid("room for 256 nodes", () -> ExpectedNodes.apply(chosen, 257));
        assertInvalid("room for 32768 nodes", () -> ExpectedNodes.apply(usual, 40_000));
        assertInvalid("from 1 to 50000", () -> ExpectedNodes.apply(usual, 0));
    }
}
