package io.trireme.chaostests.overload;

import java.io.IOException;
import java.util.Base64;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Paths and JSON bodies of the objects that overload a cluster. */
public final class Inputs {
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    /** The size of the data of {@link #largeSecret}, before base64. */
    public static final int SECRET_BYTES = 500 * 1024;

    private static final int GROUPS = 40;
    private static final int FIELDS = 150;
    private static final String FIELD =
            "{\"type\":\"string\",\"maxLength\":64,\"description\":\""
                    + "A field. ".repeat(18)
                    + "\"}";

    private Inputs() {}

    /** The path of a collection in the core group. */
    public static String core(String namespace, String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }

    /** An object with only a name. */
    public static String named(String name) {
        return "{\"metadata\":{\"name\":\"" + name + "\"}}";
    }

    /** A Secret with a generated name and 500 KiB of random data, which does not compress. */
    public static String largeSecret() {
        return """
        {"metadata":{"generateName":"release-"},"data":{"release":"%s"}}\
        """
                .formatted(randomBase64(SECRET_BYTES));
    }

    /** A ConfigMap with a generated name and 1 KiB of data. */
    public static String smallConfigMap() {
        return """
        {"metadata":{"generateName":"settings-"},"data":{"value":"%s"}}\
        """
                .formatted(randomBase64(768));
    }

    /** A CRD with 150 described fields, about 33 KB, in one of 40 groups. */
    private static String definition(long number) {
        String fields =
                IntStream.range(0, FIELDS)
                        .mapToObj(i -> "\"f" + i + "\":" + FIELD)
                        .collect(Collectors.joining(","));
        return """
        {"metadata":{"name":"thing%1$ds.%2$s"},
         "spec":{"group":"%2$s","scope":"Namespaced",
          "names":{"plural":"thing%1$ds","kind":"Thing%1$d"},
          "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":
           {"type":"object","properties":{"spec":{"type":"object","properties":{%3$s}}}}}}]}}\
        """
                .formatted(number, group(number), fields);
    }

    /** The API group of a {@link #definition}. */
    public static String group(long number) {
        return "g" + number % GROUPS + ".example.test";
    }

    /** Creates definitions and waits until the last is served. */
    public static void createDefinitions(ApiCaller admin, int count)
            throws IOException, InterruptedException {
        for (int number = 0; number < count; number++) {
            admin.create(DEFINITIONS, definition(number));
        }
        admin.awaitOk("/apis/" + group(count - 1) + "/v1/thing" + (count - 1) + "s");
    }

    private static String randomBase64(int bytes) {
        var data = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(data);
        return Base64.getEncoder().encodeToString(data);
    }
}
