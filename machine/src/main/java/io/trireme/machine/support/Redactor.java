package io.trireme.machine.support;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A filter that removes credentials from text, by their form or by the name before them. */
final class Redactor {
    private static final String BASE64 = "[A-Za-z0-9+/]";

    /** The first group of each stays, and the rest of its match is replaced. */
    private static final List<Pattern> CREDENTIALS =
            Stream.of(
                            // A PEM key, also with escaped line breaks or a log prefix on each
                            // line.
                            "(?s)(BEGIN [A-Z ]{0,20}PRIVATE KEY-----)(?:.{0,16384}?(?=-----END)|[^-]*)",
                            // The rest of a key whose beginning is not in the text.
                            "(?m)^()(?:" + BASE64 + "{64}$|" + BASE64 + "++=*(?=\\R-----END))",
                            // PEM in base64, as in a kubeconfig.
                            "()LS0tLS1CRUdJTi" + BASE64 + "*+=*",
                            // An encryption key or a recovery key.
                            "(?<!" + BASE64 + ")()" + BASE64 + "{43}=",
                            // A JSON Web Token.
                            "(?<![\\w-])()eyJ[\\w-]++\\.[\\w-]++\\.[\\w-]*+",
                            // A bootstrap or join token, but not a part of a Java name. Its id is
                            // public.
                            "(?<![\\w.])([a-z0-9]{6}\\.)[a-z0-9]{16}(?:\\.[0-9a-f]{32,64}){0,2}(?!\\w)",
                            "(?i)(bearer |authorization\\W{1,5}basic )[\\w.~+/=-]{8,}",
                            "(://)[^/\\s]+(?=@)",
                            // A value after a telling name, except a leader's numeric fence token.
                            "(?i)((?:password|passwd|token(?!\"?[=:]\"?(?:\\d{1,15}|null)[\",}\\s])|secret|signature|(?:api|access|secret|private)[_-]?key)\\\\?\"?(?:\\h*+=\\h*+|:\\h*+))(?:\\\\?\"[^\"\\n]*\"?|'[^'\\n]*'?|[^\\s&,]+)",
                            // containerd's debug log has the environment of containers.
                            "(\\bEnvs?:)[\\[(].*")
                    .map(Pattern::compile)
                    .toList();

    private Redactor() {}

    static String redact(String text) {
        String result = text;
        for (Pattern credential : CREDENTIALS) {
            result = credential.matcher(result).replaceAll("$1[redacted]");
        }
        return result;
    }
}
