package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class WorkerAddressTest {
    @TempDir Path root;

    private static String env(String options) {
        return "# edited\r\nSERVERS=https://a:6443\r\nCA_HASH=h\r\nOPTIONS=" + options + "\r\n";
    }

    private MachineFiles install(String options) throws IOException {
        var files = new MachineFiles(root);
        Files.createDirectories(files.etc());
        Files.writeString(files.agentEnv(), env(options));
        return files;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --port=1                          | false | --port=1
                    --port=1                          | true  | --port=1 --node-ip=192.0.2.9
                    --node-ip=192.0.2.8 --port=1      | false | --port=1
                    --node-ip=192.0.2.9 --port=1      | false | --port=1
                    --node-ip 192.0.2.8 --port=1      | true  | --node-ip=192.0.2.9 --port=1
                    --node-ip=127.0.0.1               | false | --node-ip=127.0.0.1
                    --node-ip=192.0.2.8,::2           | false | --node-ip=192.0.2.9,::2
                    --node-ip=192.0.2.8 --node-ip=::2 | false | --node-ip=192.0.2.9 --node-ip=::2
                    """)
    void repeatedJoinPinsOnlyAChosenAddress(String before, boolean chosen, String after)
            throws IOException {
        var files = install(before);

        assertEquals(!before.equals(after), new WorkerAddress(files).update("192.0.2.9", chosen));
        assertEquals(env(after), Files.readString(files.agentEnv()));
    }

    @Test
    void ipv6AddressStaysPinned() throws IOException {
        var files = install("--node-ip=2001:db8::8");

        new WorkerAddress(files).update("2001:db8::9", false);

        assertEquals(env("--node-ip=2001:db8::9"), Files.readString(files.agentEnv()));
    }

    @Test
    void setAddressPinsAnIpAddressUnlessItIsADryRun() throws IOException {
        var files = install("--node-ip=192.0.2.8");
        var worker = new WorkerAddress(files);

        assertThrows(ConfigException.class, () -> worker.pin("worker.example.org", false));
        assertEquals(
                files.agentEnv() + ": 192.0.2.9 in place of 192.0.2.8",
                worker.pin("192.0.2.9", true));
        assertEquals(env("--node-ip=192.0.2.8"), Files.readString(files.agentEnv()));
        worker.pin("192.0.2.9", false);
        assertEquals(env("--node-ip=192.0.2.9"), Files.readString(files.agentEnv()));
    }

    @Test
    void onlyAWorkerMayRepeatItsJoinWithAnotherAddress() throws IOException {
        var files = install("");
        join("--name a --address 192.0.2.8 --agent-only").write(files);
        assertFalse(join("--name a --address 192.0.2.9 --agent-only").isNew(files));
        assertThrows(
                RejectedException.class,
                () -> join("--name b --address 192.0.2.8 --agent-only").isNew(files));

        join("--name a --address 192.0.2.8").write(files);
        assertThrows(
                RejectedException.class, () -> join("--name a --address 192.0.2.9").isNew(files));
    }

    private static InstallRecord join(String options) {
        return new InstallRecord("join", options, "h");
    }
}
