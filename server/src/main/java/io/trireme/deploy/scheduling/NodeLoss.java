package io.trireme.deploy.scheduling;

import io.trireme.deploy.status.QuorumLoss;

import java.util.ArrayList;
import java.util.List;

/**
 * The effects of a node's loss. The components are the fields of the JSON document.
 *
 * @param survives whether the quorum holds, every Service keeps an endpoint, and every workload
 *     keeps or regains a pod
 * @param services those whose ready endpoints are all on the node
 * @param pods the node's pods, those that need attention first
 * @param volumes those whose data no other node can reach
 */
public record NodeLoss(
        String name,
        boolean survives,
        QuorumLoss quorum,
        List<LostService> services,
        List<LostPod> pods,
        List<LostVolume> volumes) {

    /**
     * @param endpoints the number of ready ones
     */
    public record LostService(String namespace, String name, int endpoints) {}

    /**
     * @param outcome unschedulable, stays, unknown, moves or ends
     * @param nodeName the node of its replacement; empty unless it moves
     * @param stopsWorkload whether it does not return, and its controller has no ready pod
     *     elsewhere
     */
    public record LostPod(
            String namespace,
            String name,
            String outcome,
            String nodeName,
            String reason,
            boolean stopsWorkload) {}

    /**
     * @param claim {@code NAMESPACE/NAME}
     */
    public record LostVolume(String name, String claim, String reason) {}

    static NodeLoss of(
            String name,
            QuorumLoss quorum,
            List<LostService> services,
            List<LostPod> pods,
            List<LostVolume> volumes) {
        boolean survives =
                quorum.survives()
                        && services.isEmpty()
                        && pods.stream().noneMatch(LostPod::stopsWorkload);
        return new NodeLoss(name, survives, quorum, services, pods, volumes);
    }

    /** The harm in numbers. It names no object, since those who read the status may see none. */
    String harm() {
        var parts = new ArrayList<String>();
        if (!quorum.survives()) {
            parts.add("end the quorum");
        }
        if (!services.isEmpty()) {
            parts.add("interrupt " + count(services.size(), "Service"));
        }
        long stopped = pods.stream().filter(LostPod::stopsWorkload).count();
        if (stopped > 0) {
            parts.add("stop " + count(stopped, "pod") + " with no replica or replacement");
        }
        return String.join(" and ", parts);
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
