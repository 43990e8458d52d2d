package io.trireme.deploy.command.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.machine.install.Init;
import io.trireme.machine.install.MachineSpec;
import io.trireme.protection.importing.ImportedSettings;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.TreeMap;

final class InitImportTest {
    private static final ImportedSettings FOUND =
            new ImportedSettings(
                    new TreeMap<>(),
                    List.of("--cluster-domain=a;b", "--disable=proxy,dns"),
                    List.of("api.test"),
                    new TreeMap<>(),
                    List.of(),
                    List.of(),
                    List.of());

    @Test
    void joinCommandsLeaveTheWorkToTheImportedAddOns() {
        String options = " '--agent-arg=--cluster-domain=a;b' --agent-arg=--disable=proxy,dns";
        assertEquals(
                new Init.JoinCommands("server" + options, "worker" + options),
                InitImport.with(new Init.JoinCommands("server", "worker"), machine(true), FOUND));
        assertEquals(
                new Init.JoinCommands("server --no-agent", "worker" + options),
                InitImport.with(new Init.JoinCommands("server", "worker"), machine(false), FOUND));
    }

    private static MachineSpec machine(boolean agent) {
        return new MachineSpec(
                "a", "192.0.2.1", true, agent, List.of(), new TreeMap<>(), List.of());
    }

    @Test
    void operatorsOptionsWinAndTheRecordedOnesCanBeRepeated() {
        var own =
                new MachineSpec(
                        "a",
                        "192.0.2.1",
                        true,
                        true,
                        List.of(),
                        new TreeMap<>(),
                        List.of("--cluster-domain=mine", "--disable=network"));

        MachineSpec recorded = InitImport.with(own, FOUND);

        assertEquals(
                List.of("--cluster-domain=mine", "--disable=network", "--disable=proxy,dns"),
                recorded.agentArguments());
        assertEquals(recorded, InitImport.with(recorded, FOUND));
    }
}
