package io.trireme.chaos.levels;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.trireme.chaos.history.Workload;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.scenario.ScenarioFailure;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.ScratchCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Level 1: a backup that was taken under load becomes a working cluster. The target loses nothing:
 * the backup is restored into a scratch cluster on this machine, and compared there.
 */
final class Restore implements Scenario {
    private static final int EXIT_CONFIG = 78;
    private static final String SECRET = "restore-marker";

    /** The copy has the user's webhooks and nodes, and must call none. This is no one's address. */
    private static final String NO_DESTINATIONS = "--set=allowed-destinations=192.0.2.0/32";

    @Override
    public String name() {
        return "restore";
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(1);
    }

    @Override
    public String description() {
        return "Takes a backup, restores it into a scratch cluster, and compares the data.";
    }

    @Override
    public List<Action> actions() {
        return List.of(Action.BACKUP);
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        if (!ClusterApi.read(context.api(), ClusterApi.CLUSTER)
                .at("/backup/scheduled")
                .asBoolean(false)) {
            throw new NotRunException("it needs scheduled backups; set backup-interval");
        }
        Secret secret = context.api().resource(Secret.class).create(secret(context));
        ScratchCluster scratch = context.scratchCluster();
        Path backup = scratch.file("backup");
        String server = context.randomServer();
        var before = new TreeMap<String, Long>();
        context.maintain(
                "take a backup",
                server,
                () -> {
                    // A backup is a server's local state, which a read brings up to date.
                    before.putAll(counters(context.cluster().of(server), context));
                    context.target().backUp(server, backup);
                });
        Map<String, Long> after = counters(context.api(), context);

        context.withLessLoad(() -> restore(context, scratch, backup));
        var copy = scratch.target();
        try (var restored = new ClusterApi(copy.endpoints())) {
            ApiClient api = restored.of(copy.servers().getFirst());
            var findings = compare(before, counters(api, context), after);
            var data =
                    api.resource(Secret.class)
                            .find(context.namespace(), SECRET)
                            .map(Secret::getData);
            if (!data.equals(Optional.of(secret.getData()))) {
                findings.add("the Secret " + SECRET + " is missing or differs");
            }
            context.check(
                    new CheckResult(
                            "restored data", before.size() + " counters and a Secret", findings));
        }
    }

    private static void restore(ScenarioContext context, ScratchCluster scratch, Path backup) {
        context.progress("restoring into a scratch cluster");
        long start = System.nanoTime();
        // No recovery key: it would bring back the old settings, such as the virtual IP.
        var options =
                new ArrayList<>(List.of(backup.toString(), "--servers=1", "--nodes=0", "--port=0"));
        context.target()
                .findEncryptionKey()
                .ifPresent(key -> options.add("--encryption-key=" + key));
        requireSuccess(scratch.trireme("backup restore", options.toArray(String[]::new)));
        requireSuccess(scratch.up(NO_DESTINATIONS));
        context.note(
                String.format(
                        Locale.ROOT,
                        "the restored cluster was ready after %.1f s",
                        (System.nanoTime() - start) / 1e9));
    }

    /** A wrong configuration, such as a missing key, says nothing about the backup. */
    private static void requireSuccess(Command.Exit exit) {
        if (exit.code() != 0 && exit.code() != EXIT_CONFIG) {
            throw new ScenarioFailure(exit.describe());
        }
        exit.requireSuccess();
    }

    /** Each counter must be restored with a value that it had while the backup was taken. */
    static List<String> compare(
            Map<String, Long> before, Map<String, Long> restored, Map<String, Long> after) {
        var findings = new ArrayList<String>();
        before.forEach((name, least) -> {
            Long value = restored.get(name);
            if (value == null) {
                findings.add(name + " is missing");
            } else if (value < least || value > after.getOrDefault(name, least)) {
                findings.add(
                        "%s is %d, but was between %d and %d during the backup"
                                .formatted(name, value, least, after.get(name)));
            }
        });
        return findings;
    }

    private static Map<String, Long> counters(ApiClient api, ScenarioContext context)
            throws InterruptedException {
        var counters = new TreeMap<String, Long>();
        for (ConfigMap map :
                api.resource(ConfigMap.class).list(context.namespace(), ListOptions.ALL).items()) {
            Workload.findValue(map)
                    .ifPresent(value -> counters.put(map.getMetadata().getName(), value));
        }
        return counters;
    }

    private static Secret secret(ScenarioContext context) {
        return new SecretBuilder()
                .withNewMetadata()
                .withNamespace(context.namespace())
                .withName(SECRET)
                .endMetadata()
                .withStringData(Map.of("marker", Long.toString(context.random().nextLong())))
                .build();
    }
}
