package io.trireme.serving.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.util.AsciiString;
import io.netty.util.NetUtil;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.StandardConstants;

/** Host names in TLS (RFC 6125, RFC 6066). The JDK's own checks refuse any with an underscore. */
final class HostNames {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private HostNames() {}

    /** The server name indication for a host; an IP address has none. */
    static List<SNIServerName> indication(String host) {
        byte[] name = withoutTrailingDot(host).getBytes(US_ASCII);
        return name.length == 0 || NetUtil.createByteArrayFromIpAddressString(host) != null
                ? List.of()
                : List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, name) {});
    }

    /** Checks that the certificate is for one of the hosts. */
    static void requireAny(X509Certificate leaf, List<String> hosts) throws CertificateException {
        List<String> valid = List.of();
        for (String host : hosts) {
            var address = NetUtil.createInetAddressFromIpAddressString(host);
            valid = address == null ? dnsNames(leaf) : alternativeNames(leaf, IP_ADDRESS);
            for (String name : valid) {
                if (address == null
                        ? matches(name, host)
                        : address.equals(NetUtil.createInetAddressFromIpAddressString(name))) {
                    return;
                }
            }
        }
        throw new CertificateException(
                valid.isEmpty()
                        ? "certificate has no subject alternative name for " + hosts.getLast()
                        : "certificate is valid for %s, not %s"
                                .formatted(String.join(", ", valid), hosts.getLast()));
    }

    /** A wildcard stands for the whole first label. */
    private static boolean matches(String pattern, String host) {
        String name = withoutTrailingDot(host);
        int dot = name.indexOf('.');
        return AsciiString.contentEqualsIgnoreCase(pattern, host)
                || AsciiString.contentEqualsIgnoreCase(pattern, name)
                || (dot > 0
                        && AsciiString.contentEqualsIgnoreCase(pattern, "*" + name.substring(dot)));
    }

    private static String withoutTrailingDot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Unlike Go, falls back to the common name: running clusters may depend on that. */
    private static List<String> dnsNames(X509Certificate leaf) throws CertificateException {
        var names = alternativeNames(leaf, DNS_NAME);
        if (!names.isEmpty()) {
            return names;
        }
        try {
            var subject = new LdapName(leaf.getSubjectX500Principal().getName());
            return subject.getRdns().reversed().stream()
                    .filter(part -> part.getType().equals("CN"))
                    .limit(1)
                    .map(part -> part.getValue().toString())
                    .toList();
        } catch (InvalidNameException e) {
            throw new CertificateException("malformed subject", e);
        }
    }

    private static List<String> alternativeNames(X509Certificate leaf, int type)
            throws CertificateException {
        var names = leaf.getSubjectAlternativeNames();
        return names == null
                ? List.of()
                : names.stream()
                        .filter(name -> name.getFirst().equals(type))
                        .map(name -> (String) name.get(1))
                        .toList();
    }
}
