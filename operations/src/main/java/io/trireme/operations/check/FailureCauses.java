package io.trireme.operations.check;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.node.kubelet.image.BusyboxImages;
import io.trireme.operations.check.CheckReport.Failure;

import java.util.List;
import java.util.regex.Pattern;

/** The likely cause of a failed check, and its remedy. */
final class FailureCauses {
    private static final String AGENT_LOG = "read the agent's log (`journalctl -u trireme-agent`)";
    private static final String FREE_PORT_53 =
            "find the program with `ss -lntup 'sport = :53'`, and stop it or bind it to its own addresses";

    private record Advice(String cause, String remedy) {}

    private record Symptom(Pattern message, Advice advice) {
        Symptom(String message, String cause, String remedy) {
            this(Pattern.compile(message), new Advice(cause, remedy));
        }
    }

    /** Messages of containerd, the agent and the API server. The first match applies. */
    private static final List<Symptom> SYMPTOMS =
            List.of(
                    new Symptom(
                            "failed to find plugin",
                            "a CNI plugin is missing from containerd's plugin directory",
                            "install the plugins (`apt-get install containernetworking-plugins`), and set containerd's bin_dir to their directory"),
                    new Symptom(
                            "(cannot build|its sandbox image) localhost/trireme/",
                            "the agent cannot build its images from the machine's busybox",
                            "install a static busybox (`apt-get install busybox-static`), tar and ctr"),
                    new Symptom(
                            "sandbox image",
                            "containerd cannot pull its sandbox (pause) image",
                            "give containerd access to that registry, or set sandbox_image (containerd 2: pinned_images.sandbox) to \""
                                    + BusyboxImages.PAUSE
                                    + "\" in /etc/containerd/config.toml and restart containerd"),
                    new Symptom(
                            "\\b53\\b.*already in use",
                            "another program has taken port 53",
                            FREE_PORT_53),
                    new Symptom(
                            "wireguard-(tools|go)",
                            "pod-network is wireguard, and the node lacks a program for it",
                            "install wireguard-tools, and also wireguard-go if the kernel has no WireGuard"),
                    new Symptom(
                            "allowed-destinations",
                            "the servers may not connect to the address of the node or its pods",
                            "add that address's network to the setting allowed-destinations"),
                    new Symptom(
                            "OutOfpods",
                            "the node is at its pod limit, so it could not be checked; it may be healthy",
                            "make room for the check's two pods, or raise the node's pod limit"),
                    new Symptom(
                            "(Disk|Memory|PID)Pressure",
                            "the node is short of a resource",
                            "free that resource, or move pods to other nodes"),
                    new Symptom(
                            "Ready=Unknown",
                            "the machine or its agent is down, or cannot reach the servers",
                            "start the agent (`systemctl start trireme-agent`), or delete the Node if the machine is gone"),
                    new Symptom(
                            "is forbidden|denied (the )?request",
                            "an admission policy or a quota rejects the check's objects",
                            "exempt namespaces with the label " + CheckPods.LABEL));

    private FailureCauses() {}

    static Failure of(Check check, String observed, PodNetworkMode network) {
        Advice advice =
                SYMPTOMS.stream()
                        .filter(symptom -> symptom.message().matcher(observed).find())
                        .map(Symptom::advice)
                        .findFirst()
                        .orElseGet(() -> usual(check, network));
        return new Failure(check, observed, advice.cause(), advice.remedy());
    }

    private static Advice usual(Check check, PodNetworkMode network) {
        return switch (check) {
            case CONDITIONS ->
                    new Advice(
                            "the node reports a problem",
                            "fix what the message names, or " + AGENT_LOG);
            case START ->
                    new Advice(
                            "containerd cannot start the pod, or the node is overloaded",
                            AGENT_LOG
                                    + " and containerd's; on a slow node, run `trireme check` with a longer --timeout");
            case LOGS, EXEC ->
                    new Advice(
                            "the servers cannot reach the kubelet's port",
                            "open that port (TCP 10250 by default) to the servers; if it is open, "
                                    + AGENT_LOG);
            case VOLUME ->
                    new Advice(
                            "the agent's data directory is full or read-only, or containerd does not see its mounts",
                            "check that file system, and run the agent in containerd's mount namespace");
            case MEMORY ->
                    new Advice(
                            "the kernel's memory cgroup controller is disabled",
                            "add cgroup_enable=memory to the kernel's command line, and reboot");
            case POD_TO_POD ->
                    new Advice(
                            "a firewall on the node drops forwarded packets",
                            "accept forwarded packets from and to trireme0, trireme-vxlan and trireme-wg; `nft list ruleset` and `iptables -S FORWARD` show the rules");
            case SERVICE ->
                    new Advice(
                            "the service proxy has not written its rules, or bridged packets bypass them",
                            "run `modprobe br_netfilter`, and " + AGENT_LOG);
            case NODE_PORT ->
                    new Advice(
                            "a firewall blocks the node ports, or their forwarding to other nodes",
                            "open the node ports (30000-32767 by default), and accept forwarded packets to the pod range");
            case DNS ->
                    new Advice(
                            "another program has taken port 53, or a firewall drops packets from pods to their node",
                            FREE_PORT_53 + "; accept incoming packets on trireme0");
            case API, POD_TO_SERVER ->
                    new Advice(
                            "a firewall keeps pods from the API servers",
                            "open the API's port (TCP 6443 by default) on the servers to the nodes and the pod range");
            case SERVER_TO_POD ->
                    new Advice(
                            "a firewall on the node forwards packets from pods, but not from servers, so webhooks and aggregated APIs fail",
                            "accept all forwarded packets to the pod range (docs/getting-started/install.md has the commands)");
            case CROSS_NODE -> crossNode(network);
            case MTU ->
                    new Advice(
                            "the MTU of a node's network device is larger than the network between the nodes carries",
                            "give all nodes the network's MTU (`ip link set DEVICE mtu N`), restart their agents and recreate their pods");
        };
    }

    private static Advice crossNode(PodNetworkMode network) {
        String forward = "accept forwarded packets from and to the pod range";
        return switch (network) {
            case ROUTES ->
                    new Advice(
                            "the network between the nodes drops packets with pods' addresses, as most clouds do, or a firewall drops them",
                            "run `trireme config set pod-network=vxlan`; in firewalls, open UDP 8472 between the nodes, and "
                                    + forward);
            case VXLAN ->
                    new Advice(
                            "a firewall drops the tunnel of pod-network=vxlan, or forwarded packets",
                            "open UDP 8472 between the nodes, and " + forward);
            case WIREGUARD ->
                    new Advice(
                            "a firewall drops the tunnel of pod-network=wireguard, or forwarded packets",
                            "open UDP 51830 between the nodes, and "
                                    + forward
                                    + "; `wg show trireme-wg` lists the handshakes");
        };
    }
}
