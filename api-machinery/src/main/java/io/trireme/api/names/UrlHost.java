package io.trireme.api.names;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.text.GoText;

import java.util.function.IntPredicate;

/** The host and port of a {@link Url}. */
final class UrlHost {
    private static final String MARKS = "-_.~!$&'()*+,;=:[]<>\"";
    private static final String ZONE = "%25";

    private UrlHost() {}

    /** Returns them unescaped. */
    static String parse(String scheme, String host) throws UrlFormatException {
        int bracket = host.lastIndexOf('[');
        if (bracket > 0) {
            throw new UrlFormatException("invalid IP-literal");
        }
        if (bracket == 0) {
            return ipLiteral(host);
        }
        // Other schemes may list several hosts with ports, as PostgreSQL's and MongoDB's do.
        boolean http = scheme.equals("http") || scheme.equals("https");
        int colon = http ? host.indexOf(':') : host.lastIndexOf(':');
        requirePort(colon < 0 ? "" : host.substring(colon));
        return unescapeName(host);
    }

    /** Whether the text is empty, or a colon with any number of digits. */
    static boolean isPort(String text) {
        return text.isEmpty()
                || (text.startsWith(":")
                        && text.chars().skip(1).allMatch(c -> c >= '0' && c <= '9'));
    }

    private static void requirePort(String text) throws UrlFormatException {
        if (!isPort(text)) {
            throw new UrlFormatException("invalid port " + GoText.quoted(text) + " after host");
        }
    }

    private static String ipLiteral(String host) throws UrlFormatException {
        int end = host.lastIndexOf(']');
        if (end < 0) {
            throw new UrlFormatException("missing ']' in host");
        }
        requirePort(host.substring(end + 1));
        String inside = host.substring(1, end);
        int zoneStart = inside.contains(ZONE) ? inside.indexOf(ZONE) : inside.length();
        String address = unescapeName(inside.substring(0, zoneStart));
        String zone =
                unescape(
                        inside.substring(zoneStart),
                        b -> PercentEncoding.isAlphanumericOr(MARKS + "% ", b));
        if (zone.equals("%") || IpAddress.findStrict(address).filter(ip -> !ip.isV4()).isEmpty()) {
            throw new UrlFormatException("invalid IP-literal");
        }
        return "[" + address + zone + host.substring(end);
    }

    private static String unescapeName(String text) throws UrlFormatException {
        return unescape(text, b -> b >= 128 || b == '%');
    }

    private static String unescape(String text, IntPredicate escapable) throws UrlFormatException {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 128 && !PercentEncoding.isAlphanumericOr(MARKS + "%", c)) {
                throw new UrlFormatException(
                        "invalid character " + GoText.quoted(String.valueOf(c)) + " in host name");
            }
        }
        return new String(PercentEncoding.decode(text, escapable), UTF_8);
    }
}
