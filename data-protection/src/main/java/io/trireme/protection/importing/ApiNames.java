package io.trireme.protection.importing;

import io.trireme.api.names.IpAddress;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The names and addresses by which clients reached the old API. A node's name in every server's
 * certificate would keep that node from getting its own, so only a server on its machine keeps it.
 *
 * @param shared those that belong to no single node
 * @param byNode those of the old control plane's machines
 */
record ApiNames(List<String> shared, SortedMap<String, List<String>> byNode) {
    /**
     * @param certificateNames those of the old API server
     */
    static ApiNames plan(ClusterFacts facts, List<String> certificateNames) {
        var shared = new LinkedHashSet<String>();
        var byNode = new TreeMap<String, List<String>>();
        Stream.of(
                        certificateNames.stream(),
                        facts.endpoints.stream(),
                        facts.flags.values("tls-san").flatMap(list -> Stream.of(list.split(","))))
                .flatMap(names -> names)
                .map(name -> canonical(name.strip()))
                .distinct()
                .filter(name -> !isBuiltIn(name) && !name.equals(facts.apiServiceIp))
                .forEach(name -> {
                    String node = facts.nodesByAddress.get(name);
                    if (node == null) {
                        shared.add(name);
                    } else {
                        byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(name);
                    }
                });
        return new ApiNames(List.copyOf(shared), byNode);
    }

    static String canonical(String name) {
        return IpAddress.find(name).map(IpAddress::canonical).orElse(name.toLowerCase(Locale.ROOT));
    }

    /** Whether every server has this name. */
    static boolean isBuiltIn(String name) {
        return name.matches("|localhost|kubernetes(\\.default(\\.svc(\\.cluster\\.local)?)?)?")
                || IpAddress.find(name).filter(IpAddress::isLoopback).isPresent();
    }
}
