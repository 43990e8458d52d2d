package io.trireme.machine.host;

import io.trireme.common.io.Durable;
import io.trireme.config.ShellText;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.InstalledServices;
import io.trireme.machine.install.MachineFiles;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.task.Deadline;
import io.trireme.operations.Action;
import io.trireme.operations.OperationRoutes.Offer;
import io.trireme.operations.OperationsClient;
import io.trireme.operations.Task;
import io.trireme.operations.TaskRunner;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The loop of a machine's runner: it asks for tasks until the operation has ended. */
public final class Runner {
    private static final Logger log = LoggerFactory.getLogger(Runner.class);

    /** A machine's tasks tend to follow each other, and a large cluster has many idle runners. */
    private static final Duration BUSY_PERIOD = Duration.ofSeconds(10);

    private static final Duration BUSY_POLL = Duration.ofMillis(300);
    private static final Duration IDLE_POLL = Duration.ofSeconds(2);

    /** A cluster that returns later starts the runner again. */
    private static final Duration SILENCE_LIMIT = Duration.ofHours(1);

    private final ManagedHost host;
    private String lastProblem = "";

    private Runner(Platform platform) {
        this.host = new ManagedHost(platform, InstantSource.system());
    }

    /**
     * @param agentParser reads the arguments of {@code trireme agent}
     */
    public static Runner ofThisMachine(Function<List<String>, AgentConfig> agentParser)
            throws IOException {
        return new Runner(new InstalledPlatform(MachineFiles.SYSTEM, agentParser));
    }

    public static Runner of(LocalCluster cluster, String machine) {
        return new Runner(new LocalPlatform(cluster, machine));
    }

    public Host host() {
        return host;
    }

    /** Returns at once if the machine has a runner already. */
    public void run(List<HostExtension> others) throws IOException, InterruptedException {
        RunnerFiles files = host.platform().files();
        PrivateFolder.make(files.directory());
        try (var lock =
                FileChannel.open(
                        files.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                return;
            }
            files.process().write(ProcessHandle.current());
            if (host.localCluster().isEmpty()) {
                Durable.write(files.resume(), resumeScript());
            }
            var extensions = new ArrayList<HostExtension>(List.of(host));
            extensions.addAll(others);
            log.atInfo().addKeyValue("machine", host.name()).log("runner started");
            loop(extensions);
            Files.deleteIfExists(files.resume());
            files.process().delete();
            log.atInfo().log("runner has no more work");
        }
    }

    private void loop(List<HostExtension> extensions) throws InterruptedException {
        Map<String, Action> actions = new TreeMap<>();
        extensions.forEach(extension -> actions.putAll(extension.actions()));
        try (var json = new AdminClient(host.connector())) {
            var client = new OperationsClient(json);
            var tasks = new TaskRunner(client, Task.Place.HOST, host.name(), actions);
            var busy = Deadline.in(BUSY_PERIOD);
            var silence = Deadline.in(SILENCE_LIMIT);
            while (true) {
                boolean held = supervise(extensions);
                boolean active;
                try {
                    Offer offer = client.ask(host.name());
                    active = offer.active().isPresent();
                    if (offer.claim().isPresent()) {
                        tasks.run(offer.claim().get(), () -> supervise(extensions));
                        busy = Deadline.in(BUSY_PERIOD);
                        active = true;
                    }
                    silence = Deadline.in(SILENCE_LIMIT);
                } catch (IOException | RuntimeException e) {
                    warn("cannot ask for tasks", e);
                    json.reconnect();
                    active = !silence.passed();
                }
                if (!active && !held) {
                    return;
                }
                Thread.sleep(busy.passed() ? IDLE_POLL : BUSY_POLL);
            }
        }
    }

    /** An extension that fails has not said that the runner may go. */
    private boolean supervise(List<HostExtension> extensions) throws InterruptedException {
        boolean held = false;
        for (HostExtension extension : extensions) {
            try {
                held |= extension.supervise();
            } catch (IOException | RuntimeException e) {
                warn("cannot supervise the machine", e);
                held = true;
            }
        }
        return held;
    }

    private void warn(String message, Exception cause) {
        if (!cause.toString().equals(lastProblem)) {
            lastProblem = cause.toString();
            log.atWarn().addKeyValue("reason", lastProblem).log(message);
        }
    }

    private static String resumeScript() {
        return resumeScript(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                ManagementFactory.getRuntimeMXBean().getInputArguments(),
                System.getProperty("java.class.path"),
                InstalledServices.launcher());
    }

    /** The installed build may be one that cannot start. It is used only if this one is gone. */
    static String resumeScript(Path java, List<String> options, String classPath, Path launcher) {
        var own = new ArrayList<>(List.of(java.toString()));
        own.addAll(options);
        own.addAll(List.of("-cp", classPath, "io.trireme.deploy.Trireme"));
        own.addAll(RunnerStarters.COMMAND);
        var installed = new ArrayList<>(List.of(launcher.toString()));
        installed.addAll(RunnerStarters.COMMAND);
        var needed = new ArrayList<>(List.of(java.toString()));
        needed.addAll(List.of(classPath.split(":")));
        return """
        for file in %s; do
          [ -e "$file" ] || exec %s
        done
        exec %s
        """
                .formatted(quote(needed), quote(installed), quote(own));
    }

    private static String quote(List<String> words) {
        return words.stream().map(ShellText::quoted).collect(Collectors.joining(" "));
    }
}
