package io.trireme.server;

import io.trireme.apiserver.http.HttpServerConfig;
import io.trireme.apiserver.registry.RegistryConfig;
import io.trireme.apiserver.server.ApiServerConfig;
import io.trireme.apiserver.tokens.TokenIssuer;
import io.trireme.config.AdvertisedAddress;
import io.trireme.config.DefaultRoute;
import io.trireme.config.EtcdDoor;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.controllers.ClusterKeys;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.certificates.LoadedKeys;
import io.trireme.store.etcd.EtcdConfig;
import io.trireme.store.etcd.EtcdLimits;
import io.trireme.store.etcd.EtcdTls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;

/** The components' configurations, as a server's settings give them. */
final class ComponentConfigs {
    private static final Logger log = LoggerFactory.getLogger(ComponentConfigs.class);

    private ComponentConfigs() {}

    /** The controller manager's configuration, except for its leader election. */
    static ControllerManagerConfig controllers(
            ServerConfig config, TokenIssuer issuer, LoadedKeys keys) {
        return config.controllers()
                .applyTo(ControllerManagerConfig.of(config.name(), keys.bundle().pem()))
                .withNetwork(config.network())
                .withKeys(
                        new ClusterKeys(
                                keys.findSigner(),
                                Optional.of(TokenSigning.forSecrets(issuer)),
                                Optional.of(() -> keys.bundle().pem())));
    }

    static EtcdConfig etcd(ServerConfig config, EtcdDoor etcd) {
        var urls = new TreeMap<String, String>();
        etcd.members().forEach((name, address) -> urls.put(name, "https://" + address));
        return new EtcdConfig(
                config.clusterId(),
                etcd.bind().socketAddress(),
                urls,
                new EtcdTls(config.etcdCa(), config.etcdCertificate(), config.etcdKey()),
                EtcdLimits.DEFAULT
                        .withRequests(etcd.limits().requestBytes(), etcd.limits().operations())
                        .withProgressInterval(etcd.limits().progressInterval()));
    }

    static RegistryConfig registry(ServerConfig config, CertificateRotation certificates)
            throws IOException {
        HostPort advertise = config.apiAdvertise();
        var family = config.serviceFamily();
        var address = AdvertisedAddress.of(advertise, family, () -> DefaultRoute.address(family));
        log.atInfo()
                .addKeyValue("address", address.orElse("none"))
                .addKeyValue("advertise", advertise)
                .log("address of this server in the kubernetes Service");
        return RegistryConfig.defaults()
                .withServiceCidr(config.serviceCidr())
                .withAdvertised(address, advertise.port())
                .withListeners(ServerListeners.of(config, address))
                .withIdentity(
                        new RegistryConfig.Identity(
                                config.name(), HostName.find(), advertise.toString()))
                .withAllowPrivileged(config.allowPrivileged())
                .withFeatures(config.features())
                .withAdmission(AdmissionWiring.read(config))
                .withUpstream(
                        KubeletAccess.upstream(config),
                        KubeletAccess.kubelets(config, certificates))
                .withFrontProxy(KubeletAccess.frontProxy(config, certificates));
    }

    static ApiServerConfig apiServer(ServerConfig config) {
        var http =
                new HttpServerConfig(
                        config.apiBind().socketAddress(),
                        new HttpServerConfig.TlsFiles(
                                config.apiCertificate(),
                                config.apiKey(),
                                Optional.of(config.clientCa())),
                        HttpServerConfig.Limits.DEFAULT.toBuilder()
                                .connectionsMax(config.apiConnectionsMax())
                                .build());
        var plain = AuditAndAuthentication.addTo(ApiServerConfig.of(http), config);
        var known =
                config.isFrontProxy()
                        ? plain.withFrontProxy(
                                new ApiServerConfig.FrontProxy(
                                        config.frontProxyCa(), ClusterPki.FRONT_PROXY_CLIENT))
                        : plain;
        return config.tokenFile().map(known::withTokenFile).orElse(known);
    }
}
