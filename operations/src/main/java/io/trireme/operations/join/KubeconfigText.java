package io.trireme.operations.join;

import io.trireme.api.text.Sha256;

import java.util.Base64;
import java.util.Optional;

/**
 * Kubeconfigs for one cluster that contain their certificates. Their entries are named after the
 * CA, because a merge of kubeconfigs keeps only the first entry of each name.
 */
public final class KubeconfigText {
    private final String server;
    private final String ca;
    private final String name;

    /**
     * @param server a URL
     * @param ca PEM
     */
    public KubeconfigText(String server, byte[] ca) {
        this.server = server;
        this.ca = base64(ca);
        this.name = "trireme-" + Sha256.hex(ca).substring(0, 8);
    }

    /** The form of cluster-info. kubeadm finds its cluster by the empty name. */
    String withoutUser() {
        return cluster("");
    }

    public String withCertificate(String user, byte[] certificate, byte[] key) {
        return withCertificate(user, certificate, key, Optional.empty());
    }

    /**
     * @param namespace the context's default
     */
    public String withCertificate(
            String user, byte[] certificate, byte[] key, Optional<String> namespace) {
        return withUser(
                user,
                "client-certificate-data: %s\n    client-key-data: %s"
                        .formatted(base64(certificate), base64(key)),
                namespace);
    }

    public String withToken(String user, String token) {
        return withUser(user, "token: " + quoted(token), Optional.empty());
    }

    private String withUser(String user, String credentials, Optional<String> namespace) {
        return cluster(name)
                + """
                users:
                - name: %1$s
                  user:
                    %2$s
                contexts:
                - name: %1$s
                  context:
                    cluster: %3$s
                    user: %1$s%4$s
                current-context: %1$s
                """
                        .formatted(
                                quoted(user + "@" + name),
                                credentials,
                                name,
                                namespace.map(one -> "\n    namespace: " + quoted(one)).orElse(""));
    }

    private String cluster(String entry) {
        return """
        apiVersion: v1
        kind: Config
        clusters:
        - name: %s
          cluster:
            server: %s
            certificate-authority-data: %s
        """
                .formatted(quoted(entry), quoted(server), ca);
    }

    /** A JSON string is also a YAML scalar. */
    private static String quoted(String text) {
        return JoinApi.JSON.writeValueAsString(text);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
