package io.trireme.node.network;

import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Links;

import tools.jackson.databind.JsonNode;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The kernel's routes and routing rules that belong to the pod network. Others are not touched. */
final class Routes {
    private static final int PROTOCOL = KernelMonitor.ROUTE_PROTOCOL;

    /** Differs from the default, so that replacing one of our routes never replaces another's. */
    private static final int METRIC = 116;

    private static final int RULE_PRIORITY = 116;
    private static final String MARKED =
            "fwmark " + ClearTextGuard.MARK + "/" + ClearTextGuard.MARK;

    private final Commands commands;
    private final Consumer<String> changes;

    Routes(Commands commands, Consumer<String> changes) {
        this.commands = commands;
        this.changes = changes;
    }

    /**
     * @param serviceRangesKnown if false, the Service routes of an earlier run are kept
     */
    void sync(NetworkPlan plan, IpFamily family, boolean serviceRangesKnown)
            throws InterruptedException {
        var batch = new Batch("ip", "-" + family.version());
        List<Route> desired =
                Stream.concat(
                                plan.routes().stream(),
                                plan.self().podRanges().stream().map(Routes::toOwnPods))
                        .filter(route -> route.destination().family() == family)
                        .toList();
        List<Route> actual =
                readRoutes(family).stream()
                        .filter(route ->
                                serviceRangesKnown || !route.device().equals(NetworkPlan.BRIDGE))
                        .toList();
        batch.addEach(desired, actual, Routes::replacement);
        // A route that changes is replaced in one step, and must not be deleted afterwards.
        batch.addEach(identities(actual), identities(desired), route -> "route delete " + route);

        boolean usesPodTable = desired.stream().anyMatch(route -> route.table() == Route.POD_TABLE);
        var desiredRules = new ArrayList<String>();
        if (usesPodTable) {
            plan.self().findPodRange(family).ifPresent(pods -> desiredRules.add("from " + pods));
            plan.wireGuard().ifPresent(_ -> desiredRules.add(MARKED));
        }
        List<String> actualRules = readRuleSelectors(family);
        batch.addEach(desiredRules, actualRules, selector -> "rule add " + rule(selector));
        batch.addEach(actualRules, desiredRules, selector -> "rule delete " + rule(selector));
        batch.run(commands, changes);
    }

    /** Stands in for the route of the bridge's address, which the kernel does not restore. */
    private static Route toOwnPods(IpPrefix range) {
        return new Route(
                Route.MAIN_TABLE, range, Optional.empty(), NetworkPlan.BRIDGE, Optional.empty());
    }

    private static List<String> identities(List<Route> routes) {
        return routes.stream().map(Routes::identity).toList();
    }

    private static String identity(Route route) {
        return "%s table %d proto %d metric %d"
                .formatted(route.destination(), route.table(), PROTOCOL, METRIC);
    }

    private static String replacement(Route route) {
        boolean onLink =
                route.device().equals(NetworkPlan.VXLAN)
                        && route.destination().family() == IpFamily.IPV4;
        return "route replace "
                + identity(route)
                + route.gateway().map(gateway -> " via " + gateway.getHostAddress()).orElse("")
                + " dev "
                + route.device()
                + (onLink ? " onlink" : "")
                + route.source().map(source -> " src " + source.getHostAddress()).orElse("");
    }

    private static String rule(String selector) {
        return "priority %d %s table %d protocol %d"
                .formatted(RULE_PRIORITY, selector, Route.POD_TABLE, PROTOCOL);
    }

    private List<Route> readRoutes(IpFamily family) throws InterruptedException {
        var routes = new ArrayList<Route>();
        String query =
                "-%d route show table all proto %d metric %d"
                        .formatted(family.version(), PROTOCOL, METRIC);
        for (JsonNode json : Links.queryIp(commands, query)) {
            String destination = json.path("dst").asString("");
            IpPrefix.parse(destination)
                    .or(() -> IpPrefix.parseAddress(destination).map(IpPrefix::of))
                    .map(prefix ->
                            new Route(
                                    json.path("table").asInt(Route.MAIN_TABLE),
                                    prefix,
                                    address(json, "gateway"),
                                    json.path("dev").asString(""),
                                    address(json, "prefsrc")))
                    .ifPresent(routes::add);
        }
        return routes;
    }

    private List<String> readRuleSelectors(IpFamily family) throws InterruptedException {
        return Links.queryIp(commands, "-%d -details rule show".formatted(family.version()))
                .stream()
                .filter(json -> json.path("protocol").asInt(0) == PROTOCOL)
                .map(json ->
                        json.has("fwmark")
                                ? Optional.of(MARKED)
                                : IpPrefix.parse(
                                                json.path("src").asString("")
                                                        + "/"
                                                        + json.path("srclen").asString(""))
                                        .map(source -> "from " + source))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<InetAddress> address(JsonNode json, String field) {
        return IpPrefix.parseAddress(json.path(field).asString(""));
    }
}
