package io.trireme.api.pem;

import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.Date;
import java.util.Set;

/**
 * A certificate with an empty issuer or subject, in a form that the JDK's path validation accepts.
 * Its fields and encoding are those of a copy that has a placeholder for each empty name. Its
 * signature is verified over the original bytes.
 */
final class EmptyNameCertificate extends X509Certificate {
    private static final long serialVersionUID = 1;

    private final X509Certificate named;
    private final byte[] signed;

    EmptyNameCertificate(X509Certificate named, byte[] signed) {
        this.named = named;
        this.signed = signed;
    }

    @Override
    public void verify(PublicKey key) throws SignatureException {
        try {
            var verifier = Signature.getInstance(getSigAlgName());
            if (getSigAlgName().equals("RSASSA-PSS") && getSigAlgParams() != null) {
                var parameters = AlgorithmParameters.getInstance(getSigAlgName());
                parameters.init(getSigAlgParams());
                verifier.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
            }
            verifier.initVerify(key);
            verifier.update(signed);
            if (verifier.verify(getSignature())) {
                return;
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new SignatureException("the signature cannot be verified with this key", e);
        }
        throw new SignatureException("the signature does not match");
    }

    @Override
    public void verify(PublicKey key, String provider) throws SignatureException {
        verify(key);
    }

    @Override
    public byte[] getTBSCertificate() {
        return signed.clone();
    }

    @Override
    public void checkValidity()
            throws CertificateExpiredException, CertificateNotYetValidException {
        named.checkValidity();
    }

    @Override
    public void checkValidity(Date date)
            throws CertificateExpiredException, CertificateNotYetValidException {
        named.checkValidity(date);
    }

    @Override
    @SuppressWarnings("deprecation") // abstract, so it must be implemented
    public Principal getIssuerDN() {
        return named.getIssuerX500Principal();
    }

    @Override
    @SuppressWarnings("deprecation") // abstract, so it must be implemented
    public Principal getSubjectDN() {
        return named.getSubjectX500Principal();
    }

    @Override
    public byte[] getExtensionValue(String oid) {
        return named.getExtensionValue(oid);
    }

    @Override
    public byte[] getEncoded() throws CertificateEncodingException {
        return named.getEncoded();
    }

    @Override
    public int getVersion() {
        return named.getVersion();
    }

    @Override
    public BigInteger getSerialNumber() {
        return named.getSerialNumber();
    }

    @Override
    public Date getNotBefore() {
        return named.getNotBefore();
    }

    @Override
    public Date getNotAfter() {
        return named.getNotAfter();
    }

    @Override
    public PublicKey getPublicKey() {
        return named.getPublicKey();
    }

    @Override
    public byte[] getSignature() {
        return named.getSignature();
    }

    @Override
    public String getSigAlgName() {
        return named.getSigAlgName();
    }

    @Override
    public String getSigAlgOID() {
        return named.getSigAlgOID();
    }

    @Override
    public byte[] getSigAlgParams() {
        return named.getSigAlgParams();
    }

    @Override
    public boolean[] getIssuerUniqueID() {
        return named.getIssuerUniqueID();
    }

    @Override
    public boolean[] getSubjectUniqueID() {
        return named.getSubjectUniqueID();
    }

    @Override
    public boolean[] getKeyUsage() {
        return named.getKeyUsage();
    }

    @Override
    public int getBasicConstraints() {
        return named.getBasicConstraints();
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        return named.hasUnsupportedCriticalExtension();
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        return named.getCriticalExtensionOIDs();
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        return named.getNonCriticalExtensionOIDs();
    }

    @Override
    public String toString() {
        return named.toString();
    }
}
