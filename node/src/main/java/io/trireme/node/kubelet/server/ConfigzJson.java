package io.trireme.node.kubelet.server;

import io.trireme.node.kubelet.KubeletConfig;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The kubelet's settings, under the names that a KubeletConfiguration has for them. */
final class ConfigzJson {
    private ConfigzJson() {}

    static ObjectNode of(KubeletConfig config) {
        var document = JsonNodeFactory.instance.objectNode();
        var json =
                document.putObject("kubeletconfig")
                        .put("kind", "KubeletConfiguration")
                        .put("apiVersion", "kubelet.config.k8s.io/v1beta1")
                        .put("enableServer", true)
                        .put("port", config.port())
                        .put("podLogsDir", config.podLogsDirectory().toString())
                        .put("clusterDomain", config.clusterDomain())
                        .put("resolvConf", config.resolvConf().map(Object::toString).orElse(""))
                        .put("maxPods", config.maxPods())
                        .put("rotateCertificates", true)
                        .put("serverTLSBootstrap", true)
                        .put("cgroupsPerQOS", true);
        var servers = json.putArray("clusterDNS");
        config.clusterDns().ifPresent(address -> servers.add(address.getHostAddress()));
        var authentication = json.putObject("authentication");
        authentication.putObject("anonymous").put("enabled", false);
        authentication.putObject("webhook").put("enabled", true);
        json.putObject("authorization").put("mode", "Webhook");
        return document;
    }
}
