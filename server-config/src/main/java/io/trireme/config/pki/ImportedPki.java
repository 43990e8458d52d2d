package io.trireme.config.pki;

import io.trireme.common.pem.Pem;
import io.trireme.common.pem.PemBlock;
import io.trireme.config.ConfigException;

import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The certificate directory of a kubeadm or k3s server, which is only read.
 *
 * <p>k3s has one CA for servers and one for clients. The first becomes the cluster's CA, because
 * kubeconfigs and pods trust it. The second follows it in {@code ca.crt}, so that its certificates
 * stay valid.
 */
public record ImportedPki(Path directory, boolean k3s) {

    /**
     * @throws ConfigException if the directory is neither kubeadm's nor k3s'
     */
    public static ImportedPki of(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new ConfigException("there is no directory " + directory);
        }
        List<String> names;
        try (var files = Files.list(directory)) {
            names = files.map(file -> file.getFileName().toString()).toList();
        }
        if (!names.contains("server-ca.crt") && !names.contains("ca.crt")) {
            throw new ConfigException(
                    directory
                            + " has neither ca.crt, like kubeadm's /etc/kubernetes/pki, nor server-ca.crt, like k3s' /var/lib/rancher/k3s/server/tls");
        }
        return new ImportedPki(directory.toAbsolutePath(), names.contains("server-ca.crt"));
    }

    /** The CA that clients trust. */
    public X509Certificate serverCa() throws IOException {
        return PemFiles.readCertificate(require("ca.crt", "server-ca.crt"));
    }

    /** The names and addresses in the old API server's certificate; none without that file. */
    public List<String> apiServerNames() throws IOException {
        Path certificate = file("apiserver.crt", "serving-kube-apiserver.crt");
        return Files.exists(certificate) ? Issued.read(certificate).names() : List.of();
    }

    /** The files with which the old API server called its etcd; they may be missing. */
    public ClusterPki.ClientFiles etcdClient() {
        return new ClusterPki.ClientFiles(
                file("etcd/ca.crt", "etcd/server-ca.crt"),
                file("apiserver-etcd-client.crt", "etcd/client.crt"),
                file("apiserver-etcd-client.key", "etcd/client.key"));
    }

    /** The EncryptionConfiguration of k3s, which has a fixed place. */
    public Optional<Path> findEncryptionConfig() {
        return Optional.of(directory.resolveSibling("cred/encryption-config.json"))
                .filter(file -> k3s && Files.exists(file));
    }

    /**
     * Fills a new pki-dir with the old CAs and service account keys, and new secrets for the rest.
     *
     * @throws ConfigException naming a file that is missing, expired or not the other's key
     */
    public SharedSecrets convert(Path pkiDir, Instant now) throws IOException {
        PrivateFolder.make(pkiDir);
        List<X509Certificate> clientCas =
                k3s ? PemFiles.readCertificates(require("", "client-ca.crt")) : List.of();
        copyCa("ca", "server-ca", clientCas, pkiDir, now);
        copyCa("front-proxy-ca", "request-header-ca", List.of(), pkiDir, now);
        copyTokenKeys(pkiDir);
        var _ = ClusterPki.openOrCreate(pkiDir, now);
        return SharedSecrets.read(pkiDir);
    }

    private void copyCa(
            String name, String k3sName, List<X509Certificate> others, Path pkiDir, Instant now)
            throws IOException {
        Path certificate = require(name + ".crt", k3sName + ".crt");
        Path key = require(name + ".key", k3sName + ".key");
        var _ = CertificateAuthority.open(certificate, key, now);
        String bundle =
                Stream.concat(PemFiles.readCertificates(certificate).stream(), others.stream())
                        .distinct()
                        .map(Pem::text)
                        .collect(Collectors.joining());
        PemFiles.write(pkiDir.resolve(name + ".crt"), bundle, false);
        PemFiles.write(pkiDir.resolve(name + ".key"), Pem.text(PemFiles.readPrivateKey(key)), true);
    }

    /** After a rotation, k3s' service.key holds all private keys, and the first one signs. */
    private void copyTokenKeys(Path pkiDir) throws IOException {
        Path signingFile = require("sa.key", "service.key");
        PrivateKey signing = PemFiles.readPrivateKey(signingFile);
        var verifying = new LinkedHashSet<String>();
        for (Path file : List.of(signingFile, require("sa.pub", "service.key"))) {
            readPublicKeys(file).forEach(key -> verifying.add(Pem.text(key)));
        }
        PemFiles.write(ClusterPki.tokenKey(pkiDir), Pem.text(signing), true);
        PemFiles.write(ClusterPki.tokenPublicKeys(pkiDir), String.join("", verifying), false);
    }

    private static List<PublicKey> readPublicKeys(Path file) throws IOException {
        var keys = new ArrayList<PublicKey>();
        try {
            for (var block : PemBlock.all(Pem.readText(file))) {
                byte[] pem = Pem.text(block.type(), block.der()).getBytes(StandardCharsets.UTF_8);
                if (block.type().endsWith("PUBLIC KEY")) {
                    keys.addAll(Pem.publicKeys(pem));
                } else if (block.type().endsWith("PRIVATE KEY")) {
                    keys.add(publicKeyOf(Pem.privateKey(pem)));
                }
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigException(file + " holds " + e.getMessage(), e);
        }
        if (keys.isEmpty()) {
            throw new ConfigException(file + " holds no key in PEM");
        }
        return keys;
    }

    static PublicKey publicKeyOf(PrivateKey key) throws IOException {
        AsymmetricKeyParameter derived =
                switch (PrivateKeyFactory.createKey(key.getEncoded())) {
                    case RSAPrivateCrtKeyParameters rsa ->
                            new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
                    case ECPrivateKeyParameters ec ->
                            new ECPublicKeyParameters(
                                    ec.getParameters().getG().multiply(ec.getD()),
                                    ec.getParameters());
                    default -> throw new IllegalArgumentException("neither an RSA nor an EC key");
                };
        byte[] encoded =
                SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(derived).getEncoded();
        try {
            return KeyFactory.getInstance(key.getAlgorithm())
                    .generatePublic(new X509EncodedKeySpec(encoded));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("a key that this JDK does not support", e);
        }
    }

    private Path file(String kubeadmName, String k3sName) {
        return directory.resolve(k3s ? k3sName : kubeadmName);
    }

    private Path require(String kubeadmName, String k3sName) {
        Path file = file(kubeadmName, k3sName);
        if (!Files.isRegularFile(file)) {
            throw new ConfigException(
                    file + " is missing; use the whole directory of a control plane machine");
        }
        return file;
    }

    /** A file of the old server, which lies beside this directory if both were copied together. */
    public Path locate(String oldPath) {
        String usualParent = k3s ? "/var/lib/rancher/k3s/server/" : "/etc/kubernetes/";
        return oldPath.startsWith(usualParent)
                ? directory.normalize().resolveSibling(oldPath.substring(usualParent.length()))
                : Path.of(oldPath);
    }
}
