package io.trireme.config;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.Names;

import java.util.List;
import java.util.Locale;

/** The DNS names and IP addresses that an operator adds to the API servers' certificates. */
public final class CertificateNames {
    public static final String KEY = "tls-san";

    private CertificateNames() {}

    static List<String> load(Settings settings) {
        List<String> names = settings.texts(KEY);
        names.forEach(name -> requireValid(KEY, name));
        return names;
    }

    /**
     * @param source the key or option that has the name
     */
    public static void requireValid(String source, String name) {
        String domain = name.toLowerCase(Locale.ROOT).replaceFirst("^\\*\\.", "");
        boolean dns = Names.dns1123Subdomain(domain).isEmpty() && !name.matches("[0-9.]+");
        if (!dns && IpAddress.findStrict(name).isEmpty()) {
            throw new ConfigException(
                    "%s \"%s\" must be a DNS name or an IP address, without a port"
                            .formatted(source, name));
        }
    }
}
