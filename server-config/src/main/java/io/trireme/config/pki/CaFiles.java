package io.trireme.config.pki;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.api.text.Sha256;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes of a CA rotation in one pki-dir. Each may be repeated. Each replaces one file at a
 * time, in an order that leaves a server able to start after any of them.
 */
public record CaFiles(Path pkiDir) {
    private static final List<String> CAS = List.of("raft-ca", "etcd-ca", "front-proxy-ca", "ca");
    private static final String TOKEN_KEY = "sa.key";
    private static final String TOKEN_PUBLIC_KEYS = "sa.pub";

    /** {@code ca.crt} is last, because it tells whether a rotation awaits its finish. */
    private static final List<String> BUNDLES =
            Stream.concat(Stream.of(TOKEN_PUBLIC_KEYS), CAS.stream().map(ca -> ca + ".crt"))
                    .toList();

    private static final List<String> KEYS =
            Stream.concat(Stream.of(TOKEN_KEY), CAS.stream().map(ca -> ca + ".key")).toList();
    private static final DateTimeFormatter NAME_TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss").withZone(ZoneOffset.UTC);

    /** Why a server cannot rotate its CAs; empty if it can. */
    public static Optional<String> findObstacle(ServerConfig config, Instant now)
            throws IOException {
        Path pkiDir = config.pkiDir();
        List<String> missing = SharedSecrets.readPresent(pkiDir).missing();
        if (!missing.isEmpty()) {
            return Optional.of(pkiDir + " lacks " + String.join(", ", missing));
        }
        if (!Files.isWritable(pkiDir)) {
            return Optional.of(pkiDir + " is not writable");
        }
        for (String name : CAS) {
            X509Certificate ca = new CaFiles(pkiDir).open(name, now).certificate();
            if (!CertificateCheck.isSignedBy(ca, ca)) {
                return Optional.of(
                        name
                                + ".crt was issued by another CA, "
                                + ca.getIssuerX500Principal()
                                + ", and the new one would not be");
            }
            if (ca.getBasicConstraints() < 1) {
                return Optional.of(name + ".crt may not sign another CA");
            }
        }
        for (var renewal : CertificateRenewal.of(config)) {
            Optional<String> obstacle = renewal.findObstacle();
            if (obstacle.isPresent()) {
                return Optional.of(
                        "cannot reissue " + renewal.files().certificate() + ": " + obstacle.get());
            }
        }
        return Optional.empty();
    }

    /** The CAs and the service account key, without the keys that a rotation leaves alone. */
    public SharedSecrets read() throws IOException {
        var files = new TreeMap<>(SharedSecrets.read(pkiDir).files());
        files.keySet().removeIf(name -> !BUNDLES.contains(name) && !KEYS.contains(name));
        return new SharedSecrets(files);
    }

    /** Creates new CAs, each cross-signed by the present one, and a new service account key. */
    public SharedSecrets generate(Instant now) throws IOException {
        var files = new TreeMap<String, String>();
        for (String name : CAS) {
            // Clients choose among CAs by name, so each needs its own.
            var next =
                    open(name, now).successor("trireme-" + name + "-" + NAME_TIME.format(now), now);
            files.put(name + ".crt", Pem.text(next.certificate()));
            files.put(name + ".key", next.keyText());
        }
        KeyPair tokens = CertificateAuthority.newRsaKeyPair();
        files.put(TOKEN_KEY, Pem.text(tokens.getPrivate()) + ElectionSecret.pem(pkiDir));
        files.put(TOKEN_PUBLIC_KEYS, Pem.text(tokens.getPublic()));
        return new SharedSecrets(files);
    }

    /** The file of the keys that a server trusts and is about to sign with. */
    public Path stagedFile(String server) {
        return pkiDir.resolve(server + "-staged.key");
    }

    /** Makes a rotation's new keys part of the server's backups before they sign. */
    public void stage(String server, SharedSecrets next) throws IOException {
        DurableFile.write(stagedFile(server), JsonMapper.shared().writeValueAsBytes(next), true);
    }

    /**
     * The shared secrets as they will be once the staged keys sign. A cluster that is restored with
     * them accepts old and new credentials, and awaits the rotation's finish.
     */
    public SharedSecrets readWithStaged(String server) throws IOException {
        // First, because the file is deleted once all keys have been replaced.
        Optional<SharedSecrets> staged = findStaged(server);
        var files = new TreeMap<>(SharedSecrets.readPresent(pkiDir).files());
        staged.map(SharedSecrets::files)
                .filter(next ->
                        BUNDLES.stream()
                                .allMatch(name ->
                                        files.getOrDefault(name, "").contains(next.get(name))))
                .ifPresent(next -> {
                    KEYS.forEach(name -> files.put(name, next.get(name)));
                    BUNDLES.forEach(name ->
                            files.put(
                                    name,
                                    next.get(name) + files.get(name).replace(next.get(name), "")));
                });
        return new SharedSecrets(files);
    }

    private Optional<SharedSecrets> findStaged(String server) throws IOException {
        try {
            return Optional.of(
                    JsonMapper.shared()
                            .readValue(
                                    Files.readAllBytes(stagedFile(server)), SharedSecrets.class));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (JacksonException _) {
            // The parser's message could quote a key.
            throw new ConfigException(stagedFile(server) + " is damaged; delete it");
        }
    }

    /** Trusts exactly these CAs and service account keys, in this order. */
    public void trust(List<SharedSecrets> sets) throws IOException {
        for (String name : BUNDLES) {
            write(
                    name,
                    sets.stream()
                            .map(set -> set.files().get(name))
                            .map(text -> text.endsWith("\n") ? text : text + "\n")
                            .collect(Collectors.joining()));
        }
    }

    /** Signs with one of two sets that are both trusted, and reissues a server's certificates. */
    public void signWith(
            SharedSecrets signing, SharedSecrets other, ServerConfig config, Instant now)
            throws IOException {
        for (String name : KEYS) {
            write(name, signing.files().get(name));
        }
        trust(List.of(signing, other));
        reissue(config, now);
    }

    /**
     * Takes over what another server has {@link #read}, whose bundles must hold the present CAs
     * too.
     */
    public void adopt(SharedSecrets theirs, ServerConfig config, Instant now) throws IOException {
        trust(List.of(theirs));
        for (String name : KEYS) {
            write(name, theirs.files().get(name));
        }
        reissue(config, now);
    }

    /** Whether the CA that signs is the successor of one of these. */
    public boolean succeeds(List<X509Certificate> cas, Instant now) throws IOException {
        return open("ca", now).crossCertificate().stream()
                .anyMatch(cross -> ClusterTrust.isSignedBy(cross, cas));
    }

    private void reissue(ServerConfig config, Instant now) throws IOException {
        for (var renewal : certificates(config)) {
            renewal.files().recover();
            if (renewal.findObstacle().isPresent()) {
                var _ = renewal.reissue(List.of(), now);
            }
        }
    }

    /** Those of the server and the operator, and those of a local cluster's hollow nodes. */
    private List<CertificateRenewal> certificates(ServerConfig config) throws IOException {
        var all = new ArrayList<>(CertificateRenewal.of(config));
        var ca = CertificateFiles.of(pkiDir, "ca");
        List<X509Certificate> trusted = PemFiles.readCertificates(ca.certificate());
        try (var nodes = Files.newDirectoryStream(pkiDir, "node-*.crt")) {
            for (Path file : nodes) {
                var files =
                        CertificateFiles.of(
                                pkiDir, file.getFileName().toString().replaceFirst("\\.crt$", ""));
                X509Certificate leaf = PemFiles.readCertificate(file);
                if (files.exist()
                        && leaf.getSubjectX500Principal().getName().contains("O=system:nodes")
                        && ClusterTrust.isSignedBy(leaf, trusted)) {
                    all.add(new CertificateRenewal(ca, files));
                }
            }
        }
        return all;
    }

    /** Trusts only the CAs and the service account key that sign. */
    public void dropOld(Instant now) throws IOException {
        write(TOKEN_PUBLIC_KEYS, Pem.text(tokenKey()));
        for (String name : CAS) {
            write(name + ".crt", Pem.text(open(name, now).certificate()));
        }
    }

    /**
     * Whether a server's certificates survive {@link #dropOld}. They do not if a rotation was
     * abandoned after it had replaced a key.
     */
    public boolean hasReissued(ServerConfig config, Instant now) throws IOException {
        for (var renewal : CertificateRenewal.of(config)) {
            var ca = CertificateAuthority.open(renewal.ca().certificate(), renewal.ca().key(), now);
            if (!CertificateCheck.isSignedBy(
                    PemFiles.readCertificate(renewal.files().certificate()), ca.certificate())) {
                return false;
            }
        }
        return true;
    }

    /** A digest of the public keys that sign, by which servers can be compared. */
    public String signersDigest(Instant now) throws IOException {
        var keys = new StringBuilder(Pem.text(tokenKey()));
        for (String name : CAS) {
            keys.append(Pem.text(open(name, now).certificate().getPublicKey()));
        }
        return Sha256.hex(keys.toString());
    }

    private PublicKey tokenKey() throws IOException {
        return ImportedPki.publicKeyOf(PemFiles.readPrivateKey(pkiDir.resolve(TOKEN_KEY)));
    }

    private CertificateAuthority open(String name, Instant now) throws IOException {
        var files = CertificateFiles.of(pkiDir, name);
        return CertificateAuthority.open(files.certificate(), files.key(), now);
    }

    private void write(String name, String text) throws IOException {
        Path file = pkiDir.resolve(name);
        if (!Pem.readText(file).equals(text)) {
            PemFiles.write(file, text, KEYS.contains(name));
        }
    }

    /**
     * The file that a server has while it takes part in a rotation of the CAs or the recovery key.
     */
    public static Path rotationFile(ServerConfig config) {
        return config.pkiDir().resolve(config.name() + "-rotation.key");
    }
}
