package io.trireme.machine.install;

import io.trireme.api.names.IpAddress;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.AdminKubeconfig;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.config.pki.CertificateRenewal;
import io.trireme.config.pki.Issued;
import io.trireme.config.report.Problem;
import io.trireme.operations.address.Membership;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.recovery.StoreReplacement;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.ServerStatus;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The problems that a server's own machine shows, also while the server does not respond. */
public record LocalProblems(ServerConfig server) {
    /** The reasons why the server cannot work on this machine, each with its remedy. */
    public List<Problem> obstacles(ClusterStatus status) throws IOException {
        if (new StoreReplacement(server).isUnfinished()) {
            return List.of(
                    Problem.error(
                                    "recovery-interrupted",
                                    "the recovery of %s was interrupted; repeat it with the same options"
                                            .formatted(server.name()),
                                    "sudo trireme recover")
                            .on(server.name()));
        }
        var obstacles = new ArrayList<Problem>();
        if (server.dataDir().equals(MachineFiles.SYSTEM.store())) {
            MachineFiles.SYSTEM
                    .findLinkProblem()
                    .ifPresent(text ->
                            obstacles.add(Problem.error("data-directory-linked", text, "")));
        }
        // A running server without data gets it from the leader, when it joins or repairs itself.
        Optional<ServerStatus> running = findRunning(status);
        if (running.isEmpty() && lacksStore() && new Founding(server).hasHappened()) {
            obstacles.add(
                    Problem.error(
                                    "store-missing",
                                    "%s has run before, but %s has no store; mount its disk, and restart the server. If the disk is lost for good, `sudo trireme recover --dry-run` names the next step"
                                            .formatted(server.name(), server.dataDir()),
                                    "sudo systemctl restart trireme-server")
                            .on(server.name()));
        }
        // Without the directory, this may be the configuration of another machine.
        if (Files.exists(server.dataDir())) {
            String allMoved =
                    status.hasQuorum() || status.servers().size() == 1
                            ? ""
                            : ". If the other servers have moved too, or are lost, run `sudo trireme recover --address NEW_ADDRESS` on one server instead";
            findLostAddress()
                    .ifPresent(problem ->
                            obstacles.add(Problem.error("address-lost", problem + allMoved, "")));
        }
        if (running.isPresent() && !running.get().ready()) {
            status.raftLeader()
                    .flatMap(leader -> findUnrecordedAddress(leader.name()))
                    .ifPresent(obstacles::add);
        }
        return obstacles;
    }

    /** This server, if it runs and the cluster has a quorum. */
    private Optional<ServerStatus> findRunning(ClusterStatus status) {
        return status.servers().stream()
                .filter(one -> one.name().equals(server.name()) && one.raft().isPresent())
                .filter(_ -> status.hasQuorum())
                .findFirst();
    }

    /** The configuration was edited by hand, or a revert of the other servers undid a move. */
    private Optional<Problem> findUnrecordedAddress(String leader) {
        return Membership.findOutdatedAddress(server, Membership.listedBy(server, leader))
                .map(recorded ->
                        Problem.error(
                                        "address-not-recorded",
                                        "%s listens on %s, but the cluster has recorded the address %s for it"
                                                .formatted(
                                                        server.name(), server.raftBind(), recorded),
                                        "sudo trireme set-address " + server.raftBind().host())
                                .on(server.name()));
    }

    /** A server with peers claims an empty directory while it waits for them. */
    boolean lacksStore() {
        Path data = server.dataDir();
        try {
            return Files.notExists(data)
                    || (Files.isReadable(data) && !MachineFiles.hasContent(data))
                    || DataFolder.existing(data).isUnused();
        } catch (IOException | DataFolderException _) {
            // The directory is damaged, which the server reports, or closed to this user.
            return false;
        }
    }

    /** The other problems, each with its remedy. */
    public List<String> warnings(Instant now) {
        try {
            return findInvalidCertificate(now).stream().toList();
        } catch (IOException | ConfigException e) {
            return List.of("cannot check this machine's files: " + e.getMessage());
        }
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
