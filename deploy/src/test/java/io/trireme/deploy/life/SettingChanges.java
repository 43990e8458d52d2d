package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.ConfigSource;
import io.trireme.config.SettingValue;
import io.trireme.operations.restart.RestartKind;
import io.trireme.operations.settings.SettingsChange;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** {@code trireme config set}, with and without a restart, and with a file. */
final class SettingChanges implements Feature {
    private static final List<String> KEYS =
            List.of("backup-retention", "api-connections-max", "token-file");

    private static final int FIRST = 100;

    private final World world;
    private final Rolling rolling;
    private int number = FIRST;

    SettingChanges(World world, Rolling rolling) {
        this.world = world;
        this.rolling = rolling;
    }

    @Override
    public List<Step> steps() {
        return List.of(
                rolling.step(
                        StepTypes.SETTINGS, SettingChanges::running, _ -> number++, this::set));
    }

    private void set(StepContext context) throws IOException, InterruptedException {
        String key = context.planned().choose(KEYS);
        Object value =
                key.endsWith("-file")
                        ? Files.writeString(
                                world.scheduler().directory().resolve("tokens-" + number),
                                number + ",user,1\n")
                        : number;
        rolling.operate(
                SettingsChange.KIND,
                SettingsChange.setting(List.of(key + "=" + value)).parameters());
    }

    private static String running(ServerProcess server) {
        return describe(server.settings().report().values());
    }

    private static String describe(Map<String, SettingValue> values) {
        return KEYS.stream()
                .map(values::get)
                .map(one ->
                        one != null && one.source().equals(SettingValue.CLUSTER)
                                ? one.text()
                                : "unset")
                .toList()
                .toString();
    }

    /** A server that has missed a change does not restart by itself. */
    @Override
    public void repair() {
        rolling.remedy("settings-not-applied", () -> rolling.operate(RestartKind.NAME, Map.of()));
    }

    @Override
    public List<OperationResult> results() throws IOException {
        Map<String, String> values = rolling.read(SettingChanges::running);
        for (Machine machine : number > FIRST ? world.members() : List.<Machine>of()) {
            values.put(
                    "the next start of " + machine,
                    describe(
                            new ConfigSource(machine.files().serverConfig(), List.of())
                                    .load()
                                    .values()));
        }
        return List.of(
                new OperationResult(
                        "the settings",
                        world.servers().stream()
                                .allMatch(one -> one.settings().report().problem().isEmpty()),
                        values));
    }
}
