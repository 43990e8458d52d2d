package io.trireme.operations.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.names.IpAddress;
import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigText;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.CertificateRenewal;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.Issued;
import io.trireme.config.store.StoreSettings;
import io.trireme.store.Members;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.ratis.membership.MemberAddresses;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Moves one server to another host name or IP address; its ports stay. Each step can be repeated.
 * The configuration is written last, since it is the record of the old address.
 */
public final class AddressChange {
    private static final List<String> SERVING = List.of("-apiserver.crt", "-raft.crt", "-etcd.crt");

    /** The files that {@code init} and {@code join} write beside the configuration. */
    private static final List<String> SIBLINGS =
            List.of("agent.env", "admin.kubeconfig", "install.json");

    private final Path file;
    private final ServerConfig config;
    private final String host;
    private final boolean dryRun;
    private final BiConsumer<String, String> report;

    /**
     * @param report receives the subject and the description of each change
     */
    public AddressChange(
            Path file, String host, boolean dryRun, BiConsumer<String, String> report) {
        this.file = file;
        this.config = ServerConfig.load(file, List.of());
        this.host = host;
        this.dryRun = dryRun;
        this.report = report;
    }

    /**
     * Changes certificates, membership, the agent's settings and the configuration.
     *
     * @param limit for finding the Raft leader
     * @throws ConfigException if a certificate cannot be issued
     * @throws RejectedException if the cluster rejects the change
     */
    public void run(Instant now, Duration limit) throws IOException, InterruptedException {
        ConfigText before = ConfigText.read(file);
        ConfigText after = edit(before);
        ServerConfig moved = after.load();
        Map<Path, String> siblings = editSiblings();
        if (!dryRun && !Files.isWritable(file.toRealPath().getParent())) {
            throw new RejectedException(
                    "this user cannot replace " + file + "; run the command as root");
        }
        addToCertificates(now);
        updateMembership(moved, limit);
        for (var sibling : siblings.entrySet()) {
            write(sibling.getKey(), sibling.getValue());
            report.accept(
                    sibling.getKey().toString(), host + " in place of " + config.raftBind().host());
        }
        if (!after.equals(before)) {
            write(file, after.text());
        }
        report.accept(
                file.toString(), after.equals(before) ? "unchanged" : changedKeys(before, after));
    }

    /**
     * Changes nothing, and asks no other server.
     *
     * @throws ConfigException if a certificate or the agent's settings cannot take the address
     */
    public void requirePossible() throws IOException {
        var _ = editSiblings();
        var _ = lackingCertificates();
    }

    private ConfigText edit(ConfigText text) {
        var addresses = new LinkedHashMap<List<String>, HostPort>();
        addresses.put(List.of("members", config.name()), config.raftBind());
        addresses.put(List.of("api-bind"), config.apiBind());
        addresses.put(List.of("api-advertise"), config.apiAdvertise());
        if (config.etcd().isPresent()) {
            var etcd = config.etcd().get();
            boolean published = etcd.members().containsKey(config.name());
            if (published) {
                addresses.put(
                        List.of("etcd-members", config.name()), etcd.members().get(config.name()));
            }
            // An etcd API that is open to this machine only must stay so.
            if (published || !etcd.bind().host().equals("127.0.0.1")) {
                addresses.put(List.of("etcd-bind"), etcd.bind());
            }
        }
        ConfigText edited = text;
        for (var entry : addresses.entrySet()) {
            HostPort old = entry.getValue();
            if (old.host().equals(config.raftBind().host()) && !old.host().equals(host)) {
                edited = edited.replace(entry.getKey(), new HostPort(host, old.port()).toString());
            }
        }
        return edited;
    }

    private static String changedKeys(ConfigText before, ConfigText after) {
        var changed = after.entries();
        changed.entrySet().removeAll(before.entries().entrySet());
        return "new address in " + String.join(", ", changed.keySet());
    }

    private List<CertificateRenewal> lackingCertificates() throws IOException {
        var lacking = new ArrayList<CertificateRenewal>();
        for (var renewal : CertificateRenewal.of(config)) {
            Path certificate = renewal.files().certificate();
            if (SERVING.stream().anyMatch(certificate.toString()::endsWith)
                    && !Issued.read(certificate).covers(host)) {
                Optional<String> obstacle = renewal.findObstacle();
                if (obstacle.isPresent()) {
                    throw new ConfigException(
                            "%s is not valid for %s, and %s; run `trireme pki --dir DIR --server %s=%s` where the CAs are, copy %s-* here and repeat this command"
                                    .formatted(
                                            certificate,
                                            host,
                                            obstacle.get(),
                                            config.name(),
                                            host,
                                            config.name()));
                }
                lacking.add(renewal);
            }
        }
        return lacking;
    }

    /** The old names stay: the server is reached at its old address until it restarts. */
    private void addToCertificates(Instant now) throws IOException {
        for (var renewal : lackingCertificates()) {
            if (!dryRun) {
                renewal.renew(List.of(host), now);
            }
            report.accept(
                    renewal.files().certificate().toString(), "new key, and the name " + host);
        }
    }

    private void updateMembership(ServerConfig moved, Duration limit)
            throws IOException, InterruptedException {
        List<Members.Member> members = Membership.known(config);
        String address = moved.raftBind().toString();
        if (Membership.isOnlyVoter(config.name(), members)) {
            report.accept(
                    "membership", "the only voting member records " + address + " when it starts");
            return;
        }
        Optional<String> clientUrl =
                moved.etcd()
                        .map(etcd -> etcd.members().get(config.name()))
                        .map(etcd -> "https://" + etcd);
        MembershipOutcome outcome;
        try (var client = new MemberAddresses(StoreSettings.of(config), members)) {
            outcome = client.update(address, clientUrl, dryRun, limit);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + "; the configuration is unchanged; repeat the command when the other servers have a leader. If they are lost, or have all moved too, run `trireme recover --address "
                            + host
                            + "` on one server",
                    e);
        }
        if (outcome instanceof MembershipOutcome.Refused refused) {
            throw new RejectedException(
                    "the cluster rejects the new address: " + refused.sentence());
        }
        report.accept("membership", config.name() + " at " + address);
    }

    /** The new text of each sibling file that changes. */
    private Map<Path, String> editSiblings() throws IOException {
        var edited = new LinkedHashMap<Path, String>();
        for (Path sibling :
                SIBLINGS.stream().map(file::resolveSibling).filter(Files::exists).toList()) {
            String before = TextFiles.read(sibling);
            String after = replaceHost(before, config.raftBind().host(), host);
            if (after.equals(before)) {
                continue;
            }
            if (IpAddress.findStrict(host).isEmpty()
                    && Pattern.compile("(?i)node.ip[= ]\"?" + Pattern.quote(host))
                            .matcher(after)
                            .find()) {
                throw new ConfigException(
                        "--node-ip in %s must be an IP address, which %s is not"
                                .formatted(sibling, host));
            }
            edited.put(sibling, after);
        }
        return edited;
    }

    /**
     * Replaces a host before a port, and as the value of {@code --node-ip} or {@code --address}.
     */
    private static String replaceHost(String text, String old, String host) {
        return text.replaceAll(
                        "(?<![\\w.-])" + Pattern.quote(inUrl(old)) + "(?=:\\d)",
                        Matcher.quoteReplacement(inUrl(host)))
                .replaceAll(
                        "(?i)((?:node.ip|--address)[= ]\"?)" + Pattern.quote(old) + "(?![\\w.:-])",
                        "$1" + Matcher.quoteReplacement(host));
    }

    private static String inUrl(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    private void write(Path target, String text) throws IOException {
        if (!dryRun) {
            DurableFile.write(target, text.getBytes(UTF_8), true);
        }
    }
}
