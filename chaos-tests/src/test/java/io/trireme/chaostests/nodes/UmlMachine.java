package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.SCRIPTS;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A machine with its own kernel, User-Mode Linux, on the network of the {@link SystemdMachines}. It
 * has systemd, cgroup v2 and its own page cache. After a reset it stays off until {@link #boot}.
 */
final class UmlMachine {
    private final SystemdMachines machines;
    private final Path debian;
    private final String name;
    private final List<RunningCommand> boots = new CopyOnWriteArrayList<>();

    UmlMachine(SystemdMachines machines, Path debian, String name) {
        this.machines = machines;
        this.debian = debian;
        this.name = name;
    }

    String name() {
        return name;
    }

    String address() {
        return SystemdMachines.address(name);
    }

    /** Makes the disk from the files of one of the {@link SystemdMachines}. */
    void copyFrom(String machine) throws IOException, InterruptedException {
        Files.createDirectories(disk().getParent());
        Programs.HOST.output(
                SCRIPTS + "/uml-disk.sh",
                machines.file(machine, "/").toString(),
                disk().toString(),
                address(),
                SystemdMachines.GATEWAY);
    }

    private Path disk() {
        return machines.file(name, "/disk");
    }

    void boot() throws IOException {
        boots.add(
                machines.startOnLan(
                        SCRIPTS + "/uml-machine.sh",
                        debian.toString(),
                        disk().toString(),
                        name,
                        SystemdMachines.mac(name)));
        await().until(() -> !isOn() || type("true").success());
        assertTrue(isOn(), () -> String.join("\n", boots.getLast().lines()));
    }

    boolean isOn() {
        return !boots.isEmpty() && boots.getLast().alive();
    }

    void cutPower() throws InterruptedException {
        boots.getLast().close();
        boots.getLast().await(TestNamespace.LIMIT);
    }

    /** The console's lines of all boots. */
    List<String> console() {
        return boots.stream().flatMap(boot -> boot.lines().stream()).toList();
    }

    /** The number of times that the kernel's watchdog has reset the machine. */
    long resets() {
        return console().stream()
                .filter(line -> line.contains("softdog: Initiating system reboot"))
                .count();
    }

    /**
     * Runs a script as root. Its errors are in its output. The exit code is 255 if the machine does
     * not answer.
     */
    Result type(String script) throws IOException, InterruptedException {
        Result reply =
                machines.onLan()
                        .run(
                                "chroot",
                                debian.toString(),
                                "sh",
                                "-c",
                                "printf %s \"$0\" | socat -t 900 - TCP:$1:2222,connect-timeout=10,keepalive,keepidle=3,keepintvl=3",
                                script,
                                address());
        Matcher parts = Pattern.compile("(?s)(.*)\n(\\d+)\n").matcher(reply.out());
        return reply.success() && parts.matches()
                ? new Result(
                        List.of(name, script), Integer.parseInt(parts.group(2)), parts.group(1), "")
                : new Result(List.of(name, script), 255, reply.out(), reply.err());
    }

    String succeed(String script) throws IOException, InterruptedException {
        return type(script).requireSuccess().out().strip();
    }
}
