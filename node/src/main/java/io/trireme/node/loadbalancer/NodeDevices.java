package io.trireme.node.loadbalancer;

import io.trireme.node.announce.ExpiringAddresses;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.Links;

import tools.jackson.databind.JsonNode;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The addresses on this node's devices.
 *
 * @param parked those that a stopped agent has left to the kernel
 * @param own all others
 */
public record NodeDevices(List<Address> own, List<Address> parked) {
    /** An address of a device, and its subnet. */
    public record Address(String device, InetAddress address, IpPrefix subnet) {}

    public static NodeDevices read(Commands commands) throws InterruptedException {
        var devices = new NodeDevices(new ArrayList<>(), new ArrayList<>());
        for (JsonNode link : Links.queryIp(commands, "address show")) {
            for (JsonNode entry : link.path("addr_info")) {
                InetAddress address = InetAddress.ofLiteral(entry.path("local").asString(""));
                boolean parked =
                        entry.path("metric").asInt(0) == ExpiringAddresses.METRIC
                                && entry.path("deprecated").asBoolean(false);
                (parked ? devices.parked : devices.own)
                        .add(
                                new Address(
                                        link.path("ifname").asString(""),
                                        address,
                                        new IpPrefix(address, entry.path("prefixlen").asInt(0))));
            }
        }
        return devices;
    }

    boolean isOwn(InetAddress address) {
        return own.stream().anyMatch(one -> one.address().equals(address));
    }

    /**
     * The device in whose subnet an address is, or else the one with the node's address. Empty if
     * the node cannot route the address's family.
     */
    Optional<String> findDevice(InetAddress address, InetAddress nodeAddress) {
        return own.stream()
                .filter(one -> one.subnet().contains(address))
                .max(Comparator.comparingInt(one -> one.subnet().length()))
                .or(() -> own.stream().filter(one -> one.address().equals(nodeAddress)).findFirst())
                .map(Address::device)
                .filter(device -> hasFamily(device, IpFamily.of(address)));
    }

    private boolean hasFamily(String device, IpFamily family) {
        return own.stream()
                .filter(one -> one.device().equals(device) && !one.address().isLinkLocalAddress())
                .anyMatch(one -> IpFamily.of(one.address()) == family);
    }
}
