package io.trireme.config.pki;

import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files of a pki-dir that are the same on every server of a cluster: the CAs with their keys,
 * the service account keys, the recovery key and the encryption keys. A joining server receives
 * them, and backups keep them sealed.
 *
 * @param files the text of each file by its name, which is one of {@link #NAMES}
 */
public record SharedSecrets(SortedMap<String, String> files) {
    private static final List<String> REQUIRED =
            List.of(
                    "ca.crt",
                    "ca.key",
                    "raft-ca.crt",
                    "raft-ca.key",
                    "etcd-ca.crt",
                    "etcd-ca.key",
                    "front-proxy-ca.crt",
                    "front-proxy-ca.key",
                    "sa.pub",
                    "sa.key");

    /** Files that an older cluster may lack. */
    private static final List<String> OPTIONAL =
            List.of(RecoveryKey.FILE_NAME, EncryptionKey.FILE_NAME);

    public static final List<String> NAMES =
            Stream.concat(REQUIRED.stream(), OPTIONAL.stream()).toList();

    public SharedSecrets {
        files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
        for (String name : files.keySet()) {
            if (!NAMES.contains(name)) {
                throw new ConfigException(
                        "\"" + name + "\" is not one of a cluster's shared secrets " + NAMES);
            }
        }
    }

    /**
     * Reads all that another server needs in order to issue its own certificates.
     *
     * @throws ConfigException if a file is missing
     */
    public static SharedSecrets read(Path pkiDir) throws IOException {
        var secrets = readPresent(pkiDir);
        if (!secrets.missing().isEmpty()) {
            throw new ConfigException(pkiDir + " lacks " + String.join(", ", secrets.missing()));
        }
        return secrets;
    }

    /** Reads the files that exist. An operator may keep the CAs' keys elsewhere. */
    public static SharedSecrets readPresent(Path pkiDir) throws IOException {
        var files = new TreeMap<String, String>();
        for (String name : NAMES) {
            Path file = pkiDir.resolve(name);
            if (Files.exists(file)) {
                files.put(name, Pem.readText(file));
            }
        }
        return new SharedSecrets(files);
    }

    public List<EncryptionKey> encryptionKeys() {
        return EncryptionKey.parse(
                files.getOrDefault(EncryptionKey.FILE_NAME, ""), EncryptionKey.FILE_NAME);
    }

    /** The names of the required files that these secrets lack. */
    public List<String> missing() {
        return REQUIRED.stream().filter(name -> !files.containsKey(name)).toList();
    }

    /**
     * Requires that the directory holds no other version of any of these files.
     *
     * @throws ConfigException naming the first file that differs
     */
    public void requireCompatible(Path pkiDir) throws IOException {
        for (var present : readPresent(pkiDir).files.entrySet()) {
            String own = files.get(present.getKey());
            // Encryption keys are merged: the file grows with each new key.
            if (own != null
                    && !present.getKey().equals(EncryptionKey.FILE_NAME)
                    && !withoutSpace(own).equals(withoutSpace(present.getValue()))) {
                throw new ConfigException(
                        pkiDir.resolve(present.getKey())
                                + " belongs to another cluster; move "
                                + pkiDir
                                + " away or use another pki-dir");
            }
        }
    }

    private static String withoutSpace(String text) {
        return text.replaceAll("\\s", "");
    }

    /**
     * Writes the files that the directory lacks, so it can be called again after a failure.
     *
     * @throws ConfigException if a file there differs; nothing is written then
     */
    public void write(Path pkiDir) throws IOException {
        requireCompatible(pkiDir);
        PrivateFolder.make(pkiDir);
        for (var entry : files.entrySet()) {
            String name = entry.getKey();
            if (name.equals(EncryptionKey.FILE_NAME)) {
                EncryptionKey.addAll(pkiDir.resolve(name), encryptionKeys());
            } else if (!Files.exists(pkiDir.resolve(name))) {
                boolean secret = !name.endsWith(".crt") && !name.endsWith(".pub");
                PemFiles.write(pkiDir.resolve(name), entry.getValue(), secret);
            }
        }
    }

    /** Names only, so that no key reaches a log. */
    @Override
    public String toString() {
        return "SharedSecrets" + files.keySet();
    }
}
