package io.trireme.node.linux;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The network devices of a network namespace, and their addresses. */
public record Links(List<Link> all) {
    private static final JsonMapper JSON = new JsonMapper();

    /**
     * A network device.
     *
     * @param master the bridge or bond that the device is attached to; empty for none
     * @param vxlanLocal the source address of a VXLAN device's packets
     */
    public record Link(
            String name,
            String mac,
            int mtu,
            boolean up,
            String master,
            List<Address> addresses,
            Optional<InetAddress> vxlanLocal) {}

    /** An address of a device, and the subnet that it is in. */
    public record Address(InetAddress address, IpPrefix subnet) {}

    public static Links read(Commands commands) throws InterruptedException {
        return new Links(
                queryIp(commands, "-details address show").stream().map(Links::link).toList());
    }

    /**
     * Runs {@code ip -json} and returns the objects that it lists.
     *
     * @param arguments constant words, separated by spaces
     */
    public static List<JsonNode> queryIp(Commands commands, String arguments)
            throws InterruptedException {
        return query(commands, "ip -json -Numeric " + arguments);
    }

    /** Runs a constant command line whose output is a JSON array. */
    public static List<JsonNode> query(Commands commands, String commandLine)
            throws InterruptedException {
        try {
            var objects = new ArrayList<JsonNode>();
            JSON.readTree(commands.run(commandLine.split(" "))).forEach(objects::add);
            return objects;
        } catch (JacksonException e) {
            throw new CommandException(commandLine + " did not print JSON; install iproute2", e);
        }
    }

    public Optional<Link> find(String name) {
        return all.stream().filter(link -> link.name().equals(name)).findFirst();
    }

    public boolean isLocal(InetAddress address) {
        return all.stream()
                .flatMap(link -> link.addresses().stream())
                .anyMatch(own -> own.address().equals(address));
    }

    private static Link link(JsonNode json) {
        var addresses = new ArrayList<Address>();
        for (JsonNode entry : json.path("addr_info")) {
            int length = entry.path("prefixlen").asInt(0);
            IpPrefix.parseAddress(entry.path("local").asString(""))
                    .ifPresent(local ->
                            addresses.add(new Address(local, new IpPrefix(local, length))));
        }
        boolean up = false;
        for (JsonNode flag : json.path("flags")) {
            up |= flag.asString("").equals("UP");
        }
        JsonNode tunnel = json.path("linkinfo").path("info_data");
        return new Link(
                json.path("ifname").asString(""),
                json.path("address").asString(""),
                json.path("mtu").asInt(0),
                up,
                json.path("master").asString(""),
                addresses,
                IpPrefix.parseAddress(
                        tunnel.path(tunnel.has("local6") ? "local6" : "local").asString("")));
    }
}
