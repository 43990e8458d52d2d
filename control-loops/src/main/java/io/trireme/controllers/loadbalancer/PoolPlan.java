package io.trireme.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.names.IpAddress;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.loadbalancer.LoadBalancerProvider.Outcome;
import io.trireme.controllers.service.Services;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Which addresses of a pool a Service gets: what it has as long as that will do, else the one it
 * asks for, else the first that is free. What a Service has is taken, whoever gave it. Should two
 * have the same, the older one keeps it.
 */
final class PoolPlan {
    private static final Comparator<Service> BY_AGE =
            Comparator.<Service, String>comparing(
                            one -> Objects.toString(one.getMetadata().getCreationTimestamp(), ""))
                    .thenComparing(one -> Objects.toString(one.getMetadata().getUid(), ""));

    private final AddressPool pool;
    private final Service service;

    /** The oldest other Service that has an address, by address. */
    private final Map<String, Service> holders = new HashMap<>();

    private PoolPlan(AddressPool pool, Service service, List<Service> services) {
        this.pool = pool;
        this.service = service;
        String uid = service.getMetadata().getUid();
        for (Service other : services) {
            if (!Objects.equals(uid, other.getMetadata().getUid())) {
                addresses(other)
                        .forEach(address ->
                                holders.merge(
                                        address,
                                        other,
                                        (a, b) -> BY_AGE.compare(a, b) <= 0 ? a : b));
            }
        }
    }

    /**
     * @param services all of the cluster
     */
    static Outcome of(AddressPool pool, Service service, List<Service> services) {
        return new PoolPlan(pool, service, services).plan();
    }

    /** The addresses at which a Service is reached from outside, in canonical form. */
    static List<String> addresses(Service service) {
        if (service.getStatus() == null
                || service.getStatus().getLoadBalancer() == null
                || service.getStatus().getLoadBalancer().getIngress() == null) {
            return List.of();
        }
        return service.getStatus().getLoadBalancer().getIngress().stream()
                .map(LoadBalancerIngress::getIp)
                .flatMap(ip -> Optional.ofNullable(ip).flatMap(IpAddress::find).stream())
                .map(IpAddress::canonical)
                .toList();
    }

    private Outcome plan() {
        boolean all = "RequireDualStack".equals(service.getSpec().getIpFamilyPolicy());
        List<String> given = new ArrayList<>();
        for (String family : Services.families(service)) {
            boolean v4 = family.equals(Services.IPV4);
            if (!pool.hasFamily(v4)) {
                if (all) {
                    return new Outcome.Refused("the pool has no " + family + " addresses");
                }
                continue;
            }
            switch (address(v4, family)) {
                case Outcome.Balanced(List<String> addresses) -> given.addAll(addresses);
                case Outcome.Refused refused -> {
                    return refused;
                }
            }
        }
        return given.isEmpty()
                ? new Outcome.Refused("the pool has no addresses of the Service's families")
                : new Outcome.Balanced(given);
    }

    private Outcome address(boolean v4, String family) {
        Optional<String> asked =
                Optional.ofNullable(service.getSpec().getLoadBalancerIP())
                        .flatMap(IpAddress::find)
                        .filter(address -> address.isV4() == v4)
                        .map(IpAddress::canonical);
        if (asked.isPresent()) {
            return asked(asked.get());
        }
        return addresses(service).stream()
                .filter(address -> address.indexOf(':') < 0 == v4)
                .filter(address -> pool.holds(address) && !isOlders(address))
                .findFirst()
                .or(() -> pool.firstFree(v4, holders::containsKey))
                .<Outcome>map(address -> new Outcome.Balanced(List.of(address)))
                .orElseGet(
                        () -> new Outcome.Refused("no " + family + " address of the pool is free"));
    }

    private Outcome asked(String address) {
        if (!pool.holds(address)) {
            return new Outcome.Refused("loadBalancerIP " + address + " is not in the pool");
        }
        boolean has = addresses(service).contains(address);
        if (has ? isOlders(address) : holders.containsKey(address)) {
            return new Outcome.Refused(
                    "loadBalancerIP "
                            + address
                            + " is in use by "
                            + ObjectKey.of(holders.get(address)));
        }
        return new Outcome.Balanced(List.of(address));
    }

    private boolean isOlders(String address) {
        Service holder = holders.get(address);
        return holder != null && BY_AGE.compare(holder, service) < 0;
    }
}
