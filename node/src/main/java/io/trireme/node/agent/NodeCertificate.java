package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestSpec;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.common.pem.Der;
import io.trireme.common.pem.Pem;

import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.security.auth.x500.X500Principal;

/**
 * One of a node's two certificates: its subject, its names, and the request (PKCS #10) for it.
 *
 * @param dnsName of a serving certificate
 * @param address of a serving certificate. The client certificate has neither
 */
record NodeCertificate(String nodeName, Optional<String> dnsName, Optional<InetAddress> address) {
    private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";
    private static final String EXTENSION_REQUEST = "2a864886f70d01090e";
    private static final String SUBJECT_ALT_NAME = "551d11";
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;

    static NodeCertificate client(String nodeName) {
        return new NodeCertificate(nodeName, Optional.empty(), Optional.empty());
    }

    static NodeCertificate serving(String nodeName, InetAddress address) {
        // Clients never match a DNS name that is an address, as some nodes' names are.
        var dnsName = Optional.of(nodeName).filter(name -> IpAddress.find(name).isEmpty());
        return new NodeCertificate(nodeName, dnsName, Optional.of(address));
    }

    /** The serving certificate of a node that shares its address with an API server. */
    static NodeCertificate servingOnServer(String nodeName) {
        return new NodeCertificate(
                nodeName, Optional.of(NodeAgentNames.kubeletName(nodeName)), Optional.empty());
    }

    /**
     * Drops the host name if a cloud controller manager has replaced it in the Node's addresses. A
     * request with it would not be approved.
     */
    NodeCertificate limitedTo(List<String> nodeAddresses) {
        return address.isEmpty()
                ? this
                : new NodeCertificate(nodeName, dnsName.filter(nodeAddresses::contains), address);
    }

    boolean isServing() {
        return dnsName.isPresent() || address.isPresent();
    }

    String purpose() {
        return isServing() ? "serving" : "client";
    }

    String fileName() {
        return "kubelet-" + purpose() + ".pem";
    }

    /** Whether a stored certificate was issued for this node's present name and address. */
    boolean matches(X509Certificate certificate) {
        return subject().equals(certificate.getSubjectX500Principal())
                && address.map(InetAddress::getHostAddress)
                        .or(() -> dnsName)
                        .map(ApiTls.names(certificate)::contains)
                        .orElse(true);
    }

    static KeyPair generateKey() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has P-256", e);
        }
    }

    /** The request's name depends on the key, so a repeated create finds the first one. */
    CertificateSigningRequest request(KeyPair key) {
        var metadata = new ObjectMeta();
        metadata.setName(
                "node-" + purpose() + "-" + CaHash.sha256(key.getPublic()).substring(0, 20));
        var spec = new CertificateSigningRequestSpec();
        spec.setRequest(Base64.getEncoder().encodeToString(pkcs10(key).getBytes(US_ASCII)));
        if (isServing()) {
            metadata.setAnnotations(Map.of(NodeAgentNames.AUTO_APPROVE_ANNOTATION, "true"));
            spec.setSignerName("kubernetes.io/kubelet-serving");
            spec.setUsages(List.of("digital signature", "server auth"));
        } else {
            spec.setSignerName("kubernetes.io/kube-apiserver-client-kubelet");
            spec.setUsages(List.of("digital signature", "client auth"));
        }
        var request = new CertificateSigningRequest();
        request.setMetadata(metadata);
        request.setSpec(spec);
        return request;
    }

    private X500Principal subject() {
        // A node name is a DNS subdomain, so it needs no escaping.
        return new X500Principal("CN=system:node:" + nodeName + ",O=system:nodes");
    }

    private String pkcs10(KeyPair key) {
        byte[] info =
                Der.sequence(
                        Der.element(Der.INTEGER, new byte[] {0}),
                        subject().getEncoded(),
                        key.getPublic().getEncoded(),
                        Der.element(Der.CONTEXT_0, isServing() ? namesAttribute() : new byte[0]));
        try {
            var signer = Signature.getInstance("SHA256withECDSA");
            signer.initSign(key.getPrivate());
            signer.update(info);
            return Pem.text(
                    "CERTIFICATE REQUEST",
                    Der.sequence(
                            info,
                            Der.sequence(Der.objectId(ECDSA_WITH_SHA256)),
                            Der.element(Der.BIT_STRING, new byte[] {0}, signer.sign())));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has ECDSA", e);
        }
    }

    private byte[] namesAttribute() {
        byte[] names =
                Der.sequence(
                        dnsName.map(name -> Der.element(DNS_NAME, name.getBytes(US_ASCII)))
                                .orElse(new byte[0]),
                        address.map(ip -> Der.element(IP_ADDRESS, ip.getAddress()))
                                .orElse(new byte[0]));
        byte[] extension =
                Der.sequence(Der.objectId(SUBJECT_ALT_NAME), Der.element(Der.OCTET_STRING, names));
        return Der.sequence(
                Der.objectId(EXTENSION_REQUEST), Der.element(Der.SET, Der.sequence(extension)));
    }
}
