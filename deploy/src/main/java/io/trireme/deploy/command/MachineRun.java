package io.trireme.deploy.command;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ConfigException;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineCheck;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.operations.check.CheckReport;
import io.trireme.operations.check.ClusterCheck;

import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The options and the frame that {@code init}, {@code join} and {@code leave} have in common. */
public final class MachineRun implements Machine.Output {
    /** The machine is installed, so the setup unit and the Ansible role must not try again. */
    private static final int EXIT_CHECK_FAILED = 4;

    @Mixin private ProgressDisplay display;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeoutOption.Converter.class,
            description = "how long to wait for the services and the cluster in all (default: 5m)")
    private Duration timeout = Duration.ofMinutes(5);

    private boolean checkFailed;

    public interface Task {
        /** Returns the report for {@code -o json}. */
        Object run(Machine machine) throws IOException, InterruptedException;
    }

    public int run(Task task) throws IOException, InterruptedException {
        try (var machine =
                Machine.open(MachineRun::parseAgent, this, timeout, InstantSource.system())) {
            print(task.run(machine));
            return checkFailed ? EXIT_CHECK_FAILED : 0;
        } catch (AgentConfigException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (ApiClientException | ApiUnreachableException e) {
            throw new IOException("a request to the cluster failed: " + e.getMessage(), e);
        }
    }

    public void print(Object report) {
        display.report(report);
    }

    public Optional<CheckReport> checkNode(Machine machine) throws InterruptedException {
        return afterInstall(machine, check());
    }

    /**
     * Any other Node may still be joining, or be from a backup and show Ready although it is lost.
     */
    public Optional<CheckReport> checkFirstNode(Machine machine) throws InterruptedException {
        return afterInstall(machine, check().withoutPeer());
    }

    private Optional<CheckReport> afterInstall(Machine machine, ClusterCheck check)
            throws InterruptedException {
        var outcome = new MachineCheck(machine, check).afterInstall();
        checkFailed = outcome.failed();
        return outcome.report();
    }

    private ClusterCheck check() {
        // A new node's first pod also waits for the import of the built-in images.
        Duration least = ClusterCheck.TIMEOUT_DEFAULT.multipliedBy(2);
        // An operator who raises --timeout has a slow machine.
        Duration limit = Collections.max(List.of(least, timeout.dividedBy(5)));
        return new ClusterCheck(limit, new SecureRandom(), display::progress);
    }

    @Override
    public void progress(String line) {
        display.progress(line);
    }

    @Override
    public void result(String line) {
        display.result(line);
    }

    public static AgentConfig parseAgent(List<String> arguments) {
        try {
            return CommandLine.populateCommand(new AgentOptions(), arguments.toArray(String[]::new))
                    .config();
        } catch (ParameterException | IOException e) {
            throw new ConfigException("the agent's options are wrong: " + e.getMessage(), e);
        }
    }
}
