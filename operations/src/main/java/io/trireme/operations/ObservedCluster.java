package io.trireme.operations;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.operations.status.Conditions;
import io.trireme.store.Members;
import io.trireme.store.Members.Member;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The cluster according to the store's membership and the watch cache's Nodes. */
public record ObservedCluster(Members members, ObjectReader objects, StopCheck stops)
        implements ClusterState {
    static final GroupResource NODES = new GroupResource("", "nodes");

    /** The health model's part of {@link ClusterState#findStopObstacle}. */
    public interface StopCheck {
        Optional<String> findObstacle(String server) throws InterruptedException;
    }

    @Override
    public List<Machine> machines() {
        return Stream.concat(
                        members.all().stream().map(Member::id),
                        objects.stream(NODES, "")
                                .map(node -> node.at("/metadata/name").asString("")))
                .distinct()
                .flatMap(name -> findMachine(name).stream())
                .sorted(
                        Comparator.comparing((Machine one) -> !one.server())
                                .thenComparing(Machine::name))
                .toList();
    }

    @Override
    public Optional<Machine> findMachine(String name) {
        boolean server = members.all().stream().anyMatch(member -> member.id().equals(name));
        var node = objects.find(NODES, "", name).filter(one -> !isHollow(one));
        boolean ready = server || node.filter(Conditions::isReady).isPresent();
        return Optional.of(new Machine(name, server, node.isPresent(), ready))
                .filter(machine -> machine.server() || machine.node());
    }

    private static boolean isHollow(JsonNode node) {
        return node.at("/status/nodeInfo/containerRuntimeVersion")
                .asString("")
                .startsWith("hollow://");
    }

    @Override
    public boolean survivesStop() {
        return members.all().stream().filter(member -> !member.learner()).count() >= 3;
    }

    @Override
    public Optional<String> findStopObstacle(String server) throws InterruptedException {
        return stops.findObstacle(server);
    }
}
