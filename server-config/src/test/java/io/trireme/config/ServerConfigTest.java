package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.kinds.catalog.FeatureGate;
import io.trireme.controllers.NetworkConfig;
import io.trireme.controllers.horizontalpodautoscaler.AutoscalerConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.podgc.PodGcConfig;
import io.trireme.serving.ClientLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

final class ServerConfigTest {
    private static final String GOOD =
            """
            name: a
            cluster-id: c1
            data-dir: /d
            pki-dir: /p
            members:
              a: 127.0.0.1:1001
              b: 127.0.0.1:1002
            api-bind: 127.0.0.1:6443
            """;

    @TempDir private Path folder;

    private ServerConfig load(String text, String... overrides) throws IOException {
        Path file = folder.resolve("server.yaml");
        Files.writeString(file, text);
        return ServerConfig.load(file, List.of(overrides));
    }

    private String refusal(String text, String... overrides) {
        return assertThrows(ConfigException.class, () -> load(text, overrides)).getMessage();
    }

    @Test
    void fileIsReadWithDefaults() throws IOException {
        var config = load(GOOD);
        assertEquals(new HostPort("127.0.0.1", 1001), config.raftBind());
        assertEquals(config.apiBind(), config.apiAdvertise());
        assertEquals(Duration.ofSeconds(8), config.leases().length());
    }

    @Test
    void auditLogLiesOutsideTheDataDirectory() throws IOException {
        assertEquals(Optional.of(Path.of("/audit/a.log")), load(GOOD).audit().log());
        assertEquals(Optional.of(Path.of("-")), load(GOOD, "--audit-log-path=-").audit().log());
        assertEquals(Optional.empty(), load(GOOD, "--audit-log-path=none").audit().log());
        assertEquals(
                "audit-log-path /d/a.log must lie outside data-dir",
                refusal(GOOD, "--audit-log-path=/d/a.log"));
    }

    @Test
    void doorForEtcdsClientsIsClosedUnlessConfigured() throws IOException {
        assertTrue(load(GOOD).etcd().isEmpty());
        String doors = GOOD + "etcd-bind: 127.0.0.1:3001\netcd-members: {b: 127.0.0.1:3002}\n";
        EtcdDoor door = load(doors).etcd().orElseThrow();
        assertEquals(new HostPort("127.0.0.1", 3001), door.bind());
        assertEquals(Set.of("b"), door.members().keySet());
        assertTrue(refusal(GOOD, "--etcd-bind=here").contains("host:port"));
        assertTrue(refusal(doors.replace("{b", "{c")).contains("but members has only [a, b]"));
        assertTrue(
                refusal(doors.replace("etcd-bind: 127.0.0.1:3001\n", ""))
                        .contains("but not etcd-bind"));
    }

    @Test
    void etcdsLimitsHaveEtcdsNames() throws IOException {
        String door = GOOD + "etcd-bind: 127.0.0.1:3001\n";
        assertEquals(
                new EtcdDoor.Limits(3 << 19, 128, Duration.ofMinutes(10)),
                load(door).etcd().orElseThrow().limits());
        EtcdDoor.Limits limits =
                load(
                                door,
                                "--max-request-bytes=2MiB",
                                "--max-txn-ops=1000",
                                "--watch-progress-notify-interval=5s")
                        .etcd()
                        .orElseThrow()
                        .limits();
        assertEquals(2 << 20, limits.requestBytes());
        assertEquals(1_000, limits.operations());
        assertEquals(Duration.ofSeconds(5), limits.progressInterval());
        assertTrue(refusal(door, "--max-txn-ops=5000").contains("from 1 to 1024"));
        assertTrue(refusal(door, "--max-request-bytes=10MiB").contains("max-request-bytes"));
        assertTrue(
                refusal(door, "--watch-progress-notify-interval=1ms").contains("at least 100ms"));
    }

    @Test
    void connectionsHaveALimitThatMayBeChanged() throws IOException {
        assertEquals(ClientLimits.OF_THIS_PROCESS.connections(), load(GOOD).apiConnectionsMax());
        assertEquals(20_000, load(GOOD, "--api-connections-max=20000").apiConnectionsMax());
        assertTrue(
                refusal(GOOD, "--api-connections-max=0")
                        .contains("api-connections-max is \"0\", but must be a number from 100"));
    }

    @Test
    void onlyThisMachineIsCalledUnlessConfigured() throws IOException {
        assertEquals(List.of("127.0.0.0/8", "::1/128"), load(GOOD).outgoing().allowed());
        String networks = GOOD + "allowed-destinations: [10.0.0.0/8, 'fd00::/8']\n";
        assertEquals(List.of("10.0.0.0/8", "fd00::/8"), load(networks).outgoing().allowed());
        assertTrue(
                refusal(GOOD, "--allowed-destinations=10.0.0.0/8,pods")
                        .contains("has \"pods\", but must be networks"));
        assertEquals(
                List.of("InternalIP", "Hostname"),
                load(GOOD, "--kubelet-preferred-address-types=InternalIP,Hostname")
                        .outgoing()
                        .kubeletAddressTypes());
        assertTrue(
                refusal(GOOD, "--kubelet-preferred-address-types=Internal")
                        .contains("is none of Hostname"));
    }

    @Test
    void noAddressesAreHandedOutUnlessConfigured() throws IOException {
        assertEquals(NetworkConfig.NONE, load(GOOD).network());
        var network =
                load(
                                GOOD
                                        + "load-balancer-pool: [192.0.2.0/28, 192.0.2.40-192.0.2.50]\n",
                                "--cluster-cidr=10.244.0.0/16,fd00::/48")
                        .network();
        assertEquals(2, network.loadBalancerPool().orElseThrow().spans().size());
        assertEquals(2, network.clusterCidrs().orElseThrow().blocks().size());
        assertTrue(
                refusal(GOOD, "--load-balancer-pool=lan")
                        .contains("load-balancer-pool: \"lan\" is neither a network"));
        assertTrue(
                refusal(GOOD, "--cluster-cidr=10.244.0.0/16", "--node-cidr-mask-size-ipv4=12")
                        .contains("cluster-cidr: nodes cannot get a /12 of 10.244.0.0/16"));
    }

    @Test
    void argumentWinsOverTheFile() throws IOException {
        assertEquals(Duration.ofSeconds(9), load(GOOD, "--lease-duration=9s").leases().length());
    }

    @Test
    void unknownKeyIsNamed() {
        assertTrue(refusal(GOOD + "lease-lenght: 5s\n").contains("unknown key lease-lenght"));
    }

    @ParameterizedTest
    @CsvSource({
        "backup-intervall, backup-intervall resembles the key backup-interval;",
        "backup-interavl, backup-interavl resembles the key backup-interval;",
        "backup_interval, backup_interval resembles the key backup-interval;",
        "ackup-interval, ackup-interval resembles the key backup-interval;",
        "node-cidr-mask-size-ip6, node-cidr-mask-size-ip6 resembles the key node-cidr-mask-size-ipv6;",
        "colour, known keys are"
    })
    void misspelledKeyGetsASuggestion(String key, String advice) {
        String message = refusal(GOOD + key + ": 1\n");

        assertTrue(message.contains("unknown key " + key + "; " + advice), message);
    }

    @Test
    void missingKeyIsNamed() {
        assertTrue(refusal(GOOD.replace("data-dir: /d\n", "")).contains("data-dir is missing"));
    }

    @Test
    void malformedValueIsNamedWithWhatIsWanted() {
        assertTrue(refusal(GOOD, "--api-bind=here").contains("host:port"));
        assertTrue(refusal(GOOD, "--lease-duration=5").contains("duration such as"));
        assertTrue(refusal(GOOD, "lease-duration").contains("--key=value"));
    }

    @Test
    void valuesThatCannotWorkAreRefused() {
        assertTrue(refusal(GOOD, "--service-cidr=10.0.0.0/31").contains("between /12 and /30"));
        assertTrue(refusal(GOOD, "--service-cidr=10.0.0.256/24").contains("between /12 and /30"));
        assertTrue(refusal(GOOD, "--lease-duration=1500ms").contains("whole seconds"));
        assertTrue(refusal(GOOD, "--lease-retry-period=0s").contains("longer than 0s"));
        assertTrue(refusal(GOOD.replace("1002", "1001")).contains("have the same address"));
        assertTrue(
                refusal(GOOD, "--cluster-id=00000000-0000-0000-0000-000000000000")
                        .contains("still the example's"));
    }

    @Test
    void archiveGrowsWithTheQuotaUnlessConfigured() throws IOException {
        assertEquals(4L << 30, archiveLimit());
        assertEquals(4L << 30, archiveLimit("--quota-backend-bytes=64MiB"));
        assertEquals(8L << 30, archiveLimit("--quota-backend-bytes=4GiB"));
        assertEquals(
                1L << 30, archiveLimit("--quota-backend-bytes=4GiB", "--archive-max-bytes=1GiB"));
    }

    private long archiveLimit(String... arguments) throws IOException {
        return load(GOOD, arguments).backups().archive().sizeBytesMax();
    }

    @Test
    void quotaIsEtcdsUnlessConfigured() throws IOException {
        assertEquals(2L << 30, load(GOOD).space().quotaBytes());
        assertEquals(64 << 20, load(GOOD, "--quota-backend-bytes=64MiB").space().quotaBytes());
        assertEquals(
                8_589_934_592L,
                load(GOOD + "quota-backend-bytes: 8589934592").space().quotaBytes());
        for (String wrong : List.of("0", "-1", "2g", "15MiB", "2000000GiB", "all")) {
            assertTrue(
                    refusal(GOOD, "--quota-backend-bytes=" + wrong)
                            .contains(
                                    "quota-backend-bytes is \""
                                            + wrong
                                            + "\", but must be bytes such as 512MiB"),
                    wrong);
        }
    }

    @Test
    void historyStaysFiveMinutesUnlessConfigured() throws IOException {
        assertEquals(Optional.of(Duration.ofMinutes(5)), load(GOOD).space().historyAge());
        assertEquals(Optional.empty(), load(GOOD).space().historyRevisions());
        var hour = load(GOOD, "--auto-compaction-retention=1h").space();
        assertEquals(Optional.of(Duration.ofHours(1)), hour.historyAge());
        var revisions =
                load(GOOD + "auto-compaction-mode: revision\nauto-compaction-retention: 1000\n");
        assertEquals(Optional.empty(), revisions.space().historyAge());
        assertEquals(Optional.of(1_000L), revisions.space().historyRevisions());
        for (String mode : List.of("periodic", "revision")) {
            var all =
                    load(GOOD, "--auto-compaction-mode=" + mode, "--auto-compaction-retention=0")
                            .space();
            assertEquals(Optional.empty(), all.historyAge());
            assertEquals(Optional.empty(), all.historyRevisions());
        }
    }

    @Test
    void wrongRetentionsAreRefused() {
        String mode = "--auto-compaction-mode=";
        String retention = "--auto-compaction-retention=";
        assertTrue(refusal(GOOD, mode + "hourly").contains("must be periodic or revision"));
        assertTrue(refusal(GOOD, retention + "1000").contains("duration such as"));
        assertTrue(refusal(GOOD, retention + "-1h").contains("auto-compaction-retention"));
        assertTrue(
                refusal(GOOD, mode + "revision", retention + "-1")
                        .contains("auto-compaction-retention"));
        assertTrue(refusal(GOOD, retention + "500ms").contains("at least 1s"));
        assertTrue(refusal(GOOD, retention + "999999999h").contains("at most 8760h"));
        assertTrue(
                refusal(GOOD, mode + "revision").contains("auto-compaction-retention is missing"));
        assertTrue(refusal(GOOD, mode + "revision", retention + "5m").contains("whole number"));
    }

    @Test
    void allControllersRunUnlessConfigured() throws IOException {
        assertEquals(Set.of(), load(GOOD).controllers().disabled());
        assertEquals(
                Set.of("ttl-controller"),
                load(GOOD + "controllers: ['*', -ttl-controller]").controllers().disabled());
        Set<String> others = load(GOOD, "--controllers=ttl-controller").controllers().disabled();
        assertTrue(others.contains("job-controller") && !others.contains("ttl-controller"));
        assertTrue(
                refusal(GOOD, "--controllers=*,-ttl")
                        .contains(
                                "has \"-ttl\", but no controller has that name; the controllers are "));
        assertTrue(
                refusal(GOOD, "--controllers=-ttl-controller")
                        .contains("disables every controller"));
    }

    @Test
    void timesAndRatesOfControllersAreKubernetesOptions() throws IOException {
        ControllerSettings usual = load(GOOD).controllers();
        assertEquals(NodeLifecycleConfig.DEFAULT, usual.nodeLifecycle());
        assertEquals(PodGcConfig.DEFAULT, usual.podGc());
        assertEquals(AutoscalerConfig.DEFAULT, usual.autoscaler());

        ControllerSettings own =
                load(
                                GOOD + "node-eviction-rate: 0.0001\n",
                                "--node-monitor-grace-period=2m",
                                "--terminated-pod-gc-threshold=0",
                                "--horizontal-pod-autoscaler-sync-period=30s",
                                "--horizontal-pod-autoscaler-downscale-stabilization=0s",
                                "--horizontal-pod-autoscaler-tolerance=0.05")
                        .controllers();
        assertEquals(
                new NodeLifecycleConfig(Duration.ofMinutes(2), Duration.ofMinutes(2), 0.0001),
                own.nodeLifecycle());
        assertEquals(0, own.podGc().finishedPodsMax());
        assertEquals(Duration.ofSeconds(30), own.autoscaler().syncPeriod());
        assertEquals(Duration.ZERO, own.autoscaler().downscaleStabilization());
        assertEquals(0.05, own.autoscaler().tolerance());
    }

    @Test
    void fastFailoverSetsDefaultsThatOtherKeysOverride() throws IOException {
        var fast =
                load(GOOD, "--node-failover=fast", "--default-not-ready-toleration-seconds=7")
                        .controllers();
        assertEquals(Optional.of(Duration.ofSeconds(8)), fast.nodeLifecycle().fastGracePeriod());
        assertEquals(new NodeFailover(Optional.of(Duration.ofSeconds(8)), 7, 2), fast.failover());
        assertEquals(
                new NodeFailover(Optional.empty(), 300, 300), load(GOOD).controllers().failover());
        assertTrue(refusal(GOOD, "--node-failover=quick").contains("must be standard or fast"));
    }

    @Test
    void nodeFenceIsOffOrWatchdog() throws Exception {
        assertFalse(load(GOOD).controllers().nodeLifecycle().nodeFence());
        assertFalse(load(GOOD + "node-fence: off\n").controllers().nodeLifecycle().nodeFence());
        assertTrue(load(GOOD, "--node-fence=watchdog").controllers().nodeLifecycle().nodeFence());
        assertTrue(refusal(GOOD, "--node-fence=on").contains("must be off or watchdog"));
    }

    @Test
    void timesAndRatesThatCannotWorkAreRefused() {
        assertTrue(refusal(GOOD, "--node-monitor-grace-period=0s").contains("from 1s to 24h"));
        assertTrue(
                refusal(GOOD, "--node-startup-grace-period=39s")
                        .contains("must not be shorter than node-monitor-grace-period"));
        for (String wrong : List.of("-1", "1001", "often", "NaN", "1d")) {
            assertTrue(
                    refusal(GOOD, "--node-eviction-rate=" + wrong)
                            .contains(
                                    "node-eviction-rate is \""
                                            + wrong
                                            + "\", but must be a number from 0 to 1000"),
                    wrong);
        }
        assertTrue(refusal(GOOD, "--terminated-pod-gc-threshold=-1").contains("from 0 to"));
    }

    @Test
    void nameMustBeAMember() {
        assertTrue(refusal(GOOD, "--name=x").contains("members has only [a, b]"));
    }

    @Test
    void renewDeadlineMustBeShorterThanTheLease() {
        assertTrue(refusal(GOOD, "--lease-renew-deadline=9s").contains("shorter"));
    }

    @Test
    void featureGatesAreOffUnlessSwitchedOnByTheirNames() throws IOException {
        var gate = FeatureGate.MAX_UNAVAILABLE_STATEFUL_SET;
        assertEquals(Set.of(), load(GOOD).features());
        String on = GOOD + "feature-gates: [MaxUnavailableStatefulSet=true]\n";
        assertEquals(Set.of(gate), load(on).features());
        assertEquals(
                Set.of(), load(on, "--feature-gates=MaxUnavailableStatefulSet=false").features());

        assertEquals(
                "feature-gates names \"AllAlpha\", but known gates are"
                        + " [MaxUnavailableStatefulSet]",
                refusal(GOOD, "--feature-gates=AllAlpha=true"));
        assertEquals(
                "feature-gates has \"MaxUnavailableStatefulSet\", but must hold gates such as"
                        + " Name=true",
                refusal(GOOD, "--feature-gates=MaxUnavailableStatefulSet"));
    }

    @Test
    void podNetworkThatNodesWouldNotLearnIsRefused() throws Exception {
        assertTrue(
                refusal(GOOD, "--pod-network=wg").contains("must be routes, vxlan or wireguard"));
        assertTrue(refusal(GOOD, "--pod-network=wireguard").contains("needs cluster-cidr"));
        assertTrue(
                refusal(
                                GOOD,
                                "--pod-network=vxlan",
                                "--cluster-cidr=10.244.0.0/16",
                                "--controllers=*,-node-ipam-controller")
                        .contains("node-ipam-controller"));
    }

    @Test
    void defaultOfOneMachineIsShownButHidesNoConfiguredValue(@TempDir Path directory)
            throws IOException {
        var settings =
                Settings.load(
                        Files.writeString(directory.resolve("a.yaml"), "given: 5"), List.of());

        assertEquals(5, settings.numberByMachine("given", 5, 1, 9));
        assertEquals(7, settings.numberByMachine("absent", 7, 1, 9));
        assertEquals("5", settings.describe().get("given").canonical());
        assertEquals(SettingValue.ofDefault("7"), settings.describe().get("absent"));
    }
}
