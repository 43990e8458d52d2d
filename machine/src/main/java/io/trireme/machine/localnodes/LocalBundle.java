package io.trireme.machine.localnodes;

import io.trireme.config.admin.AdminClient;
import io.trireme.machine.cluster.ClusterLayout;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.support.ApiItems;
import io.trireme.machine.support.BundleItem;
import io.trireme.machine.support.HostItems;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The items of a local cluster's support bundle. */
public final class LocalBundle {
    private LocalBundle() {}

    /** Lists the items, those that need no other process first. */
    public static List<BundleItem> items(LocalCluster cluster) throws IOException {
        ClusterLayout layout = cluster.layout();
        ClusterProcesses processes = cluster.processes();
        var items = new ArrayList<>(HostItems.system());
        var jvms = new ArrayList<>(List.of(ClusterProcesses.BALANCER));
        for (var server : layout.servers()) {
            jvms.add(server.name());
            items.add(
                    BundleItem.ofSettings(
                            server.name() + "/server.yaml",
                            cluster.configurationFile(server.name())));
        }
        for (String name : processes.names()) {
            items.addAll(HostItems.logs(processes.logFile(name), processes.outputFile(name)));
        }
        if (layout.hasRealNodes()) {
            Prerequisites.requireRoot();
            for (String node : layout.nodes()) {
                jvms.add(ClusterProcesses.agentOf(node));
                Optional<ProcessHandle> init = processes.find(node);
                if (init.isPresent()) {
                    items.addAll(HostItems.network(node, Namespaces.of(init.get()).enterAll()));
                }
            }
        }
        for (String name : jvms) {
            items.add(
                    new BundleItem(
                            name + "/threads.txt",
                            () -> HostItems.threadDump(processes.find(name))));
        }
        for (var server : layout.servers()) {
            items.addAll(ApiItems.server(server.name(), admin(cluster, List.of(server))));
        }
        items.addAll(ApiItems.cluster(admin(cluster, layout.servers())));
        return items;
    }

    private static AdminClient.Connector admin(
            LocalCluster cluster, List<ClusterLayout.Member> servers) {
        return () ->
                ApiItems.asAdmin(
                        servers.stream().map(ClusterLayout.Member::api).toList(),
                        cluster.admin().ca().getParent());
    }
}
