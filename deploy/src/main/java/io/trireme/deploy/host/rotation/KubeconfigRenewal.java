package io.trireme.deploy.host.rotation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.pem.PeerCertificates;
import io.trireme.api.text.TextFiles;
import io.trireme.deploy.cluster.ClusterLayout;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.host.Host;
import io.trireme.deploy.host.HostExtension;
import io.trireme.deploy.install.MachineFiles;
import io.trireme.deploy.operations.Action;
import io.trireme.deploy.operations.TaskFailedException;
import io.trireme.deploy.pki.ClusterPki;
import io.trireme.deploy.pki.DurableFile;
import io.trireme.deploy.rotation.RotationPlans;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies the administrator's current credentials into the kubeconfig that Trireme has written. */
public record KubeconfigRenewal(Host host) implements HostExtension {
    private static final Logger log = LoggerFactory.getLogger(KubeconfigRenewal.class);
    private static final String CA = "certificate-authority-data";
    private static final String CERTIFICATE = "client-certificate-data";
    private static final String KEY = "client-key-data";

    @Override
    public Map<String, Action> actions() {
        return Map.of(RotationPlans.KUBECONFIG, _ -> renew());
    }

    private void renew() throws IOException {
        Path config =
                host.serverConfig()
                        .orElseThrow(() -> new TaskFailedException(host.name() + " has no server"));
        Path file = MachineFiles.SYSTEM.adminKubeconfig();
        if (host.localCluster().isPresent()) {
            file = ClusterLayout.find(host.localCluster().get()).orElseThrow().kubeconfig();
        }
        if (Files.exists(file)
                && !renew(file, ClusterPki.admin(ServerConfig.load(config, List.of()).pkiDir()))) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .log(
                            "the kubeconfig has other users or clusters, and is not renewed; write one with `trireme kubeconfig`");
        }
    }

    /** Returns false, and changes nothing, unless the file is for this cluster's admin alone. */
    static boolean renew(Path file, ClusterPki.ClientFiles admin) throws IOException {
        String before = read(file);
        if (!before.contains("trireme-admin")
                || !Stream.of(CA, CERTIFICATE, KEY)
                        .allMatch(name -> field(name, before).results().count() == 1)) {
            return false;
        }
        String ca = read(admin.ca());
        String embedded = field(CA, before).results().findFirst().orElseThrow().group(2);
        if (Collections.disjoint(
                PeerCertificates.bundle(Base64.getMimeDecoder().decode(embedded)),
                PeerCertificates.bundle(ca.getBytes(UTF_8)))) {
            return false;
        }
        String after =
                replace(
                        CA,
                        ca,
                        replace(
                                CERTIFICATE,
                                read(admin.certificate()),
                                replace(KEY, read(admin.key()), before)));
        if (!after.equals(before)) {
            DurableFile.write(file, after.getBytes(UTF_8), true);
        }
        return true;
    }

    private static Matcher field(String name, String text) {
        return Pattern.compile("(" + name + ":\\h*[\"']?)([A-Za-z0-9+/=]+)").matcher(text);
    }

    private static String replace(String name, String pem, String text) {
        return field(name, text)
                .replaceFirst("$1" + Base64.getEncoder().encodeToString(pem.getBytes(UTF_8)));
    }

    private static String read(Path file) throws IOException {
        return TextFiles.decode(Files.readAllBytes(file));
    }
}
