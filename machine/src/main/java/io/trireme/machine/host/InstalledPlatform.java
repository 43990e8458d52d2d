package io.trireme.machine.host;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.machine.install.InstalledServices;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.Service;
import io.trireme.machine.install.Services;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.address.Membership;
import io.trireme.operations.status.StatusReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import javax.net.ssl.SSLContext;

/** A machine with the files of {@code trireme init} or {@code trireme join}. */
final class InstalledPlatform implements Platform {
    private static final Logger log = LoggerFactory.getLogger(InstalledPlatform.class);

    private final MachineFiles files;
    private final Services services;
    private final Optional<AgentConfig> agent;
    private Optional<ServerConfig> server;

    InstalledPlatform(MachineFiles files, Function<List<String>, AgentConfig> agentParser)
            throws IOException {
        var installed = new InstalledServices(files);
        this.files = files;
        this.services = installed.services();
        this.agent = installed.findAgent(agentParser);
        this.server = serverConfig().map(file -> new ConfigSource(file, List.of()).loadForAccess());
        if (server.isEmpty() && agent.isEmpty()) {
            throw new RejectedException("this machine has neither a server nor an agent");
        }
    }

    @Override
    public String name() {
        return server.map(ServerConfig::name).orElseGet(() -> agent.orElseThrow().nodeName());
    }

    @Override
    public Optional<Path> serverConfig() {
        return Optional.of(files.serverConfig()).filter(Files::exists);
    }

    @Override
    public boolean hasAgent() {
        return agent.isPresent();
    }

    @Override
    public boolean hasKubelet() {
        return agent.filter(one -> one.runs(AgentConfig.Part.KUBELET)).isPresent();
    }

    @Override
    public Optional<Path> localCluster() {
        return Optional.empty();
    }

    @Override
    public RunnerFiles files() {
        return RunnerFiles.of(files);
    }

    @Override
    public Endpoint find() throws IOException, InterruptedException {
        if (server.isPresent()) {
            try (var status = openStatus()) {
                return Endpoint.of(status.readApis(), adminTls());
            }
        }
        AgentConfig node = agent.orElseThrow();
        return Endpoint.of(
                Machine.serversOf(node),
                new AgentAccess(node.dataDirectory(), node.nodeName())
                        .findTls()
                        .orElseThrow(() -> new IOException("the node has no certificate")));
    }

    /** The runner must reach the cluster to undo the change that broke the configuration. */
    @Override
    public StatusReader openStatus() throws IOException {
        try {
            server = Optional.of(ServerConfig.load(files.serverConfig(), List.of()));
        } catch (ConfigException e) {
            log.atWarn().addKeyValue("reason", e.getMessage()).log("using the last valid settings");
        }
        return StatusReader.of(
                Membership.discovery(server.orElseThrow(), adminTls(), StatusReader.TIMEOUT),
                StatusReader.TIMEOUT);
    }

    private SSLContext adminTls() throws IOException {
        var admin =
                ClusterPki.admin(server.orElseThrow().pkiDir())
                        .require("copy the operator's admin.* there");
        return AgentAccess.mutualTls(admin.ca(), admin.certificate(), admin.key());
    }

    @Override
    public void restart(Service service) throws IOException, InterruptedException {
        services.restart(service);
    }

    @Override
    public boolean isRunning(Service service) throws IOException, InterruptedException {
        return services.isRunning(service);
    }

    @Override
    public String logTail(Service service) throws IOException, InterruptedException {
        return services.logTail(service);
    }

    /** A container keeps the kernel's boot id, so the start time of process 1 is added. */
    @Override
    public Optional<Boot> findBoot() throws IOException {
        String stat = Files.readString(Path.of("/proc/1/stat"));
        String startTicks = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[19];
        String id = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        return ProcessHandle.of(1)
                .flatMap(init -> init.info().startInstant())
                .map(time -> new Boot(id + "/" + startTicks, time));
    }

    @Override
    public void requireRebootable() throws TaskFailedException, InterruptedException {
        if (!files.hasSystemd()) {
            throw new TaskFailedException(
                    name() + " has no systemd, so nothing would start Trireme after a reboot");
        }
        for (Service service : Service.values()) {
            boolean used = service == Service.SERVER ? server.isPresent() : hasAgent();
            var command = List.of("systemctl", "is-enabled", "--quiet", service.unit());
            if (used
                    && new Commands().execute(command, "", Duration.ofMinutes(1)).exitCode() != 0) {
                throw new TaskFailedException(
                        "%1$s would not start after a reboot; on %2$s, run: systemctl enable %1$s"
                                .formatted(service.unit(), name()));
            }
        }
    }

    @Override
    public void reboot() throws IOException, InterruptedException {
        try {
            new Commands().run("systemctl", "reboot");
        } catch (CommandException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
