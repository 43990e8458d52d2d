package io.trireme.node.dns;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fabric8.kubernetes.api.model.Service;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.trireme.client.ObjectKey;
import io.trireme.node.dns.ResourceRecord.Data;
import io.trireme.node.dns.ServiceDirectory.Host;
import io.trireme.node.dns.ServiceDirectory.Port;
import io.trireme.node.linux.IpPrefix;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The records of the Kubernetes DNS specification 1.1.0, and what CoreDNS adds to them: pod
 * records, SRV records at a Service's own name, and names for endpoints without a hostname.
 */
final class ClusterZone {
    private static final int TTL_SECONDS = 5;
    private static final byte[] VERSION_TEXT = "\u00051.1.0".getBytes(US_ASCII);

    /** Charts such as Loki's name this Service as their resolver. */
    private static final ObjectKey KUBE_DNS = new ObjectKey("kube-system", "kube-dns");

    private final ServiceDirectory directory;
    private final InetAddress ownAddress;
    private final String origin;
    private final String suffix;
    private final ResourceRecord soa;
    private final Answer noData;
    private final Answer noName;

    ClusterZone(ClusterDnsConfig config, ServiceDirectory directory) {
        this.directory = directory;
        this.ownAddress = config.address();
        this.origin = config.domain() + ".";
        this.suffix = "." + origin;
        // Serial, refresh, retry and expiry matter only to zone transfers, which are refused.
        byte[] numbers =
                ByteBuffer.allocate(20)
                        .putInt(1)
                        .putInt(7200)
                        .putInt(1800)
                        .putInt(86400)
                        .putInt(TTL_SECONDS)
                        .array();
        this.soa =
                record(
                        origin,
                        DnsRecordType.SOA,
                        new Data(
                                new byte[0],
                                List.of(nameServer(), "hostmaster" + suffix),
                                numbers));
        this.noData = negative(DnsResponseCode.NOERROR);
        this.noName = negative(DnsResponseCode.NXDOMAIN);
    }

    private Answer negative(DnsResponseCode code) {
        return new Answer(code, Message.AUTHORITATIVE, List.of(), List.of(soa), List.of());
    }

    private String nameServer() {
        return "ns.dns" + suffix;
    }

    /**
     * Answers a question whose name is in lower case. An alias is not followed.
     *
     * @return empty if the name is not the cluster's
     */
    Optional<Answer> lookUp(Question question) {
        String name = question.name();
        if (name.endsWith(suffix)) {
            String[] labels = name.substring(0, name.length() - suffix.length()).split("\\.", -1);
            return Optional.of(below(question, Arrays.asList(labels).reversed()));
        }
        if (name.equals(origin)) {
            return Optional.of(
                    select(
                            question,
                            List.of(
                                    soa,
                                    record(origin, DnsRecordType.NS, Data.ofName(nameServer())))));
        }
        return ReverseNames.parse(name).flatMap(address -> pointers(question, address));
    }

    /** The path holds the labels from the zone downwards: {@code svc}, namespace, Service. */
    private Answer below(Question question, List<String> path) {
        String name = question.name();
        return switch (path.getFirst()) {
            case "svc" -> services(question, path.subList(1, path.size()));
            case "pod" ->
                    path.size() < 3
                            ? noData
                            : path.size() == 3 ? pod(question, path.getLast()) : noName;
            case "dns" ->
                    name.equals(nameServer())
                            ? select(question, List.of(address(name, ownAddress)))
                            : path.size() == 1 ? noData : noName;
            case "dns-version" ->
                    path.size() == 1
                            ? select(
                                    question,
                                    List.of(
                                            record(
                                                    name,
                                                    DnsRecordType.TXT,
                                                    Data.ofBytes(VERSION_TEXT))))
                            : noName;
            default -> noName;
        };
    }

    /** As with CoreDNS' {@code pods insecure}, the address is read from the name alone. */
    private Answer pod(Question question, String label) {
        return IpPrefix.parseAddress(label.replace('-', '.'))
                .or(() -> IpPrefix.parseAddress(label.replace('-', ':')))
                .map(address -> select(question, List.of(address(question.name(), address))))
                .orElse(noName);
    }

    private Answer services(Question question, List<String> path) {
        if (path.size() < 2) {
            return path.isEmpty()
                            || path.getFirst().equals(KUBE_DNS.namespace())
                            || directory.hasServices(path.getFirst())
                    ? noData
                    : noName;
        }
        Optional<Service> found = directory.find(path.get(0), path.get(1));
        if (found.isEmpty() && path.equals(List.of(KUBE_DNS.namespace(), KUBE_DNS.name()))) {
            return select(question, List.of(address(question.name(), ownAddress)));
        }
        if (found.isEmpty() || path.size() > 4) {
            return noName;
        }
        Service service = found.get();
        List<String> rest = path.subList(2, path.size());
        if ("ExternalName".equals(service.getSpec().getType())) {
            return rest.isEmpty() ? externalName(question, service) : noName;
        }
        if (rest.isEmpty()) {
            return hosts(question, service, directory.hosts(service));
        }
        if (rest.getFirst().startsWith("_")) {
            return namedPort(question, service, rest);
        }
        return rest.size() > 1
                ? noName
                : hosts(
                        question,
                        service,
                        directory.endpoints(service).stream()
                                .filter(host -> host.hostname().equals(rest.getFirst()))
                                .toList());
    }

    private Answer externalName(Question question, Service service) {
        String target = service.getSpec().getExternalName();
        Optional<InetAddress> literal = IpPrefix.parseAddress(target);
        if (literal.isPresent()) {
            return select(question, List.of(address(question.name(), literal.get())));
        }
        String name = target.endsWith(".") ? target : target + ".";
        // The API accepts labels that are too long for DNS.
        return MessageEncoder.isValid(name)
                ? positive(
                        List.of(record(question.name(), DnsRecordType.CNAME, Data.ofName(name))),
                        List.of())
                : Answer.SERVER_FAILURE;
    }

    private Answer hosts(Question question, Service service, List<Host> hosts) {
        if (hosts.isEmpty()) {
            return noName;
        }
        if (question.type().equals(DnsRecordType.SRV)) {
            return serviceRecords(question, service, hosts);
        }
        var records = new ArrayList<ResourceRecord>();
        var seen = new HashSet<InetAddress>();
        for (Host host : hosts) {
            if (seen.add(host.address())) {
                records.add(address(question.name(), host.address()));
            }
        }
        return select(question, records);
    }

    /**
     * The labels are {@code _protocol} and then, unless the name is only a parent, {@code _port}.
     */
    private Answer namedPort(Question question, Service service, List<String> labels) {
        Predicate<Port> matches =
                port ->
                        !port.name().isEmpty()
                                && labels.getFirst().equals("_" + port.protocol())
                                && (labels.size() == 1
                                        || labels.getLast().equals("_" + port.name()));
        List<Host> hosts =
                directory.hosts(service).stream()
                        .map(host ->
                                new Host(
                                        host.hostname(),
                                        host.address(),
                                        host.ports().stream().filter(matches).toList()))
                        .filter(host -> !host.ports().isEmpty())
                        .toList();
        if (hosts.isEmpty()) {
            return noName;
        }
        return labels.size() == 2 && asksFor(question, DnsRecordType.SRV)
                ? serviceRecords(question, service, hosts)
                : noData;
    }

    private Answer serviceRecords(Question question, Service service, List<Host> hosts) {
        record Target(String name, int port) {}
        var targets = new LinkedHashSet<Target>();
        var addresses = new LinkedHashMap<Map.Entry<String, InetAddress>, ResourceRecord>();
        for (Host host : hosts) {
            String name = nameOf(ObjectKey.of(service), host);
            if (MessageEncoder.isValid(name)) {
                // Peers of a StatefulSet find each other by SRV even if their Service has no port.
                List<Port> ports =
                        host.ports().isEmpty() ? List.of(Port.of("", "", 0)) : host.ports();
                ports.forEach(port -> targets.add(new Target(name, port.number())));
                addresses.put(Map.entry(name, host.address()), address(name, host.address()));
            }
        }
        var records = new ArrayList<ResourceRecord>();
        for (Target target : targets) {
            var data =
                    Data.ofService(Math.max(1, 100 / targets.size()), target.port(), target.name());
            records.add(record(question.name(), DnsRecordType.SRV, data));
        }
        return positive(records, List.copyOf(addresses.values()));
    }

    private Optional<Answer> pointers(Question question, InetAddress address) {
        List<ResourceRecord> records =
                directory.owners(address).stream()
                        .map(owner -> nameOf(owner.service(), owner.host()))
                        .distinct()
                        .filter(MessageEncoder::isValid)
                        .map(name -> record(question.name(), DnsRecordType.PTR, Data.ofName(name)))
                        .toList();
        if (records.isEmpty()) {
            return Optional.empty();
        }
        // The zone's SOA record does not cover reverse names, so a negative answer goes without.
        return Optional.of(
                asksFor(question, DnsRecordType.PTR) ? positive(records, List.of()) : Answer.EMPTY);
    }

    private String nameOf(ObjectKey service, Host host) {
        String name = service.name() + "." + service.namespace() + ".svc" + suffix;
        return host.hostname().isEmpty() ? name : host.hostname() + "." + name;
    }

    /** Answers with those of an existing name's records that have the requested type. */
    private Answer select(Question question, List<ResourceRecord> all) {
        var records = new ArrayList<>(all);
        records.removeIf(record -> !asksFor(question, record.type()));
        return positive(records, List.of());
    }

    private Answer positive(List<ResourceRecord> records, List<ResourceRecord> additional) {
        return records.isEmpty()
                ? noData
                : new Answer(
                        DnsResponseCode.NOERROR,
                        Message.AUTHORITATIVE,
                        records,
                        List.of(),
                        additional);
    }

    static boolean asksFor(Question question, DnsRecordType type) {
        return question.type().equals(type) || question.type().equals(DnsRecordType.ANY);
    }

    private static ResourceRecord address(String name, InetAddress address) {
        var type = address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
        return record(name, type, Data.ofBytes(address.getAddress()));
    }

    private static ResourceRecord record(String name, DnsRecordType type, Data data) {
        return new ResourceRecord(name, type, DnsRecord.CLASS_IN, TTL_SECONDS, data);
    }
}
