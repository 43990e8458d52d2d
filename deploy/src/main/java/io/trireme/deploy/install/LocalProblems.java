package io.trireme.deploy.install;

import io.trireme.api.names.IpAddress;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.AdminKubeconfig;
import io.trireme.deploy.pki.CertificateAuthority;
import io.trireme.deploy.pki.CertificateRenewal;
import io.trireme.deploy.pki.Issued;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The problems that a server's own machine shows, also while the server does not respond. */
public record LocalProblems(ServerConfig server) {
    /** Each is a sentence with its remedy. */
    public List<String> all(Instant now) {
        var problems = new ArrayList<String>();
        try {
            if (server.dataDir().equals(MachineFiles.SYSTEM.store())) {
                MachineFiles.SYSTEM.findLinkProblem().ifPresent(problems::add);
            }
            // Without the directory, this may be the configuration of another machine.
            if (Files.exists(server.dataDir())) {
                findLostAddress().ifPresent(problems::add);
            }
            findInvalidCertificate(now).ifPresent(problems::add);
        } catch (IOException | ConfigException e) {
            problems.add("cannot check this machine's files: " + e.getMessage());
        }
        return problems;
    }

    public Optional<String> findLostAddress() throws IOException {
        String host = server.raftBind().host();
        if (IpAddress.findStrict(host).filter(IpAddress::isGlobalUnicast).isEmpty()
                || NetworkInterface.getByInetAddress(InetAddress.ofLiteral(host)) != null) {
            return Optional.empty();
        }
        return Optional.of(
                "%s is configured for %s, which is not an address of this machine; if the address has changed, run `sudo trireme set-address NEW_ADDRESS`"
                        .formatted(server.name(), host));
    }

    /** The first one only, since one remedy renews all. */
    public Optional<String> findInvalidCertificate(Instant now) throws IOException {
        var certificates = new ArrayList<Issued>();
        for (var renewal : CertificateRenewal.of(server)) {
            certificates.add(Issued.read(renewal.files().certificate()));
        }
        Optional<AdminKubeconfig> kubeconfig = AdminKubeconfig.find(server);
        Optional<Issued> copy =
                kubeconfig.isPresent() ? kubeconfig.get().findCertificate() : Optional.empty();
        copy.ifPresent(certificates::add);
        String remedy = "run `sudo trireme certificates renew`";
        for (Issued certificate : certificates) {
            Optional<String> reason = certificate.findInvalidity(now);
            if (reason.isPresent()) {
                return Optional.of(
                        "%s %s; correct the clock, or %s"
                                .formatted(certificate.file(), reason.get(), remedy));
            }
        }
        // The servers report their own certificates that expire soon.
        return copy.filter(
                        one -> one.expires().isBefore(now.plus(CertificateAuthority.RENEWAL_LEAD)))
                .map(one -> "%s expires at %s; %s".formatted(one.file(), one.expires(), remedy));
    }
}
