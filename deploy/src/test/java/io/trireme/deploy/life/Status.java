package io.trireme.deploy.life;

import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.store.Members;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A model of the exchange of reports between servers. The features' own status sources judge them.
 */
public record Status(World world, ServerProcess asked) {
    /** The member's server, if the asked one gets its report. */
    public Optional<ServerProcess> findPeer(String name) {
        return world.machines().stream()
                .filter(one -> world.reaches(asked.machine(), one))
                .flatMap(one -> one.findServer().stream())
                .filter(one -> one.name().equals(name) && one.responds())
                .findFirst();
    }

    public List<Problem> problems() {
        var problems = new ArrayList<Problem>();
        var reports = new TreeMap<String, JsonNode>();
        for (Members.Member member : asked.store().members().all()) {
            Optional<ServerProcess> peer = findPeer(member.id());
            if (peer.filter(ServerProcess::isReady).isEmpty()) {
                problems.add(Problem.error("server-not-ready", member.id() + " is not ready", ""));
            }
            if (member.learner()) {
                problems.add(Problem.warning("learner", member.id() + " does not vote", ""));
            }
            peer.ifPresent(one -> {
                ObjectNode report = ServerReports.JSON.createObjectNode();
                one.sources().forEach(source -> source.addToReport(report));
                reports.put(member.id(), report);
            });
        }
        var all =
                new ServerReports(
                        asked.clock().instant(), reports, reports.keySet(), reports.size());
        asked.sources().forEach(source -> problems.addAll(source.problems(all)));
        return problems;
    }
}
