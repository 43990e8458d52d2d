package io.trireme.machine.install;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.machine.support.ApiItems;
import io.trireme.machine.support.BundleItem;
import io.trireme.machine.support.HostItems;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The items of an installed machine's support bundle. It takes no lock, so it runs beside a join.
 */
public final class MachineBundle {
    private final MachineFiles files;
    private final boolean systemd;
    private final List<BundleItem> items = new ArrayList<>();

    private MachineBundle(MachineFiles files) {
        this.files = files;
        this.systemd = files.hasSystemd();
    }

    /**
     * Lists the items, those that need no other process first.
     *
     * @param serverConfig empty on a worker
     * @param agentParser reads the arguments of {@code trireme agent}
     */
    public static List<BundleItem> items(
            MachineFiles files,
            Optional<Path> serverConfig,
            Function<List<String>, AgentConfig> agentParser) {
        var bundle = new MachineBundle(files);
        boolean hasAgent = Files.exists(files.agentEnv());
        bundle.addHost();
        if (hasAgent) {
            bundle.addService(Service.AGENT);
        }
        serverConfig.ifPresent(bundle::addServer);
        if (hasAgent) {
            bundle.addAgent(agentParser);
        }
        return bundle.items;
    }

    private void addHost() {
        items.addAll(HostItems.system());
        items.addAll(HostItems.network("host", List.of()));
        if (systemd) {
            items.add(journal("containerd", "--unit=containerd.service"));
            items.add(journal("operation", "--unit=trireme-operation.service"));
            items.add(journal("kernel", "--dmesg"));
        }
    }

    private void addServer(Path file) {
        items.add(BundleItem.ofSettings("server/server.yaml", file));
        addService(Service.SERVER);
        AdminClient.Connector admin =
                () -> {
                    var config = ServerConfig.load(file, List.of());
                    return ApiItems.asAdmin(
                            List.of(config.apiBind().reachedHere()), config.pkiDir());
                };
        items.addAll(ApiItems.server("server", admin));
        items.addAll(ApiItems.cluster(admin));
    }

    private void addAgent(Function<List<String>, AgentConfig> parser) {
        // Not the file itself: its other variables may be the credentials of a proxy or a cloud.
        items.addFirst(new BundleItem("agent/agent.env", () -> AgentEnv.read(files).text()));
        try {
            AgentConfig agent = Machine.findAgent(files, parser).orElseThrow();
            var access = new AgentAccess(agent.dataDirectory(), agent.nodeName());
            items.addAll(
                    ApiItems.node(
                            agent.nodeName(),
                            () ->
                                    Endpoint.of(
                                            Machine.serversOf(agent),
                                            access.findTls()
                                                    .orElseThrow(() ->
                                                            new IOException(
                                                                    "the agent has not joined")))));
        } catch (IOException | ConfigException | AgentConfigException e) {
            items.add(
                    new BundleItem(
                            "agent/node.json",
                            () -> {
                                throw e;
                            }));
        }
    }

    private void addService(Service service) {
        String name = service.command();
        if (systemd) {
            items.add(journal(name, "--unit=" + service.unit()));
            items.add(
                    BundleItem.ofCommand(
                            name + "/unit.txt",
                            List.of(
                                    "systemctl",
                                    "show",
                                    "--property=ActiveState,SubState,Result,NRestarts,ExecMainStatus,ExecMainStartTimestamp,MemoryCurrent",
                                    service.unit())));
        } else {
            items.addAll(HostItems.logs(files.log(service, "log"), files.log(service, "out")));
        }
        items.add(
                new BundleItem(
                        name + "/threads.txt", () -> HostItems.threadDump(findProcess(service))));
    }

    private Optional<ProcessHandle> findProcess(Service service)
            throws IOException, InterruptedException {
        if (!systemd) {
            return files.pidFile(service).find();
        }
        String pid =
                BundleItem.run(
                                List.of(
                                        "systemctl",
                                        "show",
                                        "--property=MainPID",
                                        "--value",
                                        service.unit()))
                        .strip();
        return pid.equals("0") ? Optional.empty() : ProcessHandle.of(Long.parseLong(pid));
    }

    private static BundleItem journal(String name, String selector) {
        return BundleItem.ofReversedLog(
                "logs/" + name + ".log",
                List.of(
                        "journalctl",
                        selector,
                        "--lines=10000",
                        "--reverse",
                        "--output=short-iso-precise",
                        "--no-pager"));
    }
}
