package io.trireme.node.kubelet.env;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The variables that describe a Service: {@code NAME_SERVICE_HOST} and Docker's link variables. */
final class ServiceVariables {
    private ServiceVariables() {}

    /** Returns nothing for a Service without a cluster IP. */
    static Map<String, String> of(Service service) {
        var variables = new LinkedHashMap<String, String>();
        String ip = requireNonNullElse(service.getSpec().getClusterIP(), "");
        List<ServicePort> ports = service.getSpec().getPorts();
        if (ip.isEmpty() || ip.equals("None") || ports.isEmpty()) {
            return variables;
        }
        String prefix = variableName(service.getMetadata().getName());
        variables.put(prefix + "_SERVICE_HOST", ip);
        variables.put(prefix + "_SERVICE_PORT", ports.getFirst().getPort().toString());
        variables.put(prefix + "_PORT", url(ip, ports.getFirst()));
        for (ServicePort port : ports) {
            String number = port.getPort().toString();
            if (port.getName() != null && !port.getName().isEmpty()) {
                variables.put(prefix + "_SERVICE_PORT_" + variableName(port.getName()), number);
            }
            String link = prefix + "_PORT_" + number + "_" + variableName(protocol(port));
            variables.put(link, url(ip, port));
            variables.put(link + "_PROTO", protocol(port));
            variables.put(link + "_PORT", number);
            variables.put(link + "_ADDR", ip);
        }
        return variables;
    }

    private static String url(String ip, ServicePort port) {
        String host = ip.contains(":") ? "[" + ip + "]" : ip;
        return protocol(port) + "://" + host + ":" + port.getPort();
    }

    private static String protocol(ServicePort port) {
        return requireNonNullElse(port.getProtocol(), "TCP").toLowerCase(Locale.ROOT);
    }

    private static String variableName(String name) {
        return name.replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
