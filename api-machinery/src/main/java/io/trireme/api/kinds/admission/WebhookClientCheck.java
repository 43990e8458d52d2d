package io.trireme.api.kinds.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Problems;
import io.trireme.api.names.Names;
import io.trireme.api.names.Url;
import io.trireme.api.names.UrlFormatException;

import tools.jackson.databind.JsonNode;

import java.util.List;

/** Where a webhook is reached: of admission and of conversion alike. */
public final class WebhookClientCheck {
    private static final int PORT_MAX = 65535;

    private WebhookClientCheck() {}

    /** Checks {@code clientConfig}. */
    public static void config(JsonNode client, String field, Problems problems) {
        if (Fields.has(client, "url") == Fields.has(client, "service")) {
            problems.required(field, "exactly one of url or service is required");
        } else if (Fields.has(client, "url")) {
            url(Fields.text(client, "url"), field + ".url", problems);
        } else {
            service(client.path("service"), field + ".service", problems);
        }
    }

    private static void url(String text, String field, Problems problems) {
        String form = "; desired format: https://host[/path]";
        Url url;
        try {
            url = Url.parse(text);
        } catch (UrlFormatException e) {
            problems.required(field, "url must be a valid URL: " + e.getMessage() + form);
            return;
        }
        if (!url.scheme().equals("https")) {
            problems.invalid(field, url.scheme(), "'https' is the only allowed URL scheme" + form);
        }
        if (url.host().isEmpty()) {
            problems.invalid(field, "", "host must be specified" + form);
        }
        url.user()
                .ifPresent(user ->
                        problems.invalid(
                                field, user, "user information is not permitted in the URL"));
        if (!url.fragment().isEmpty()) {
            problems.invalid(field, url.fragment(), "fragments are not permitted in the URL");
        }
        if (!url.query().isEmpty()) {
            problems.invalid(field, url.query(), "query parameters are not permitted in the URL");
        }
    }

    private static void service(JsonNode service, String field, Problems problems) {
        if (Fields.empty(service, "name")) {
            problems.required(field + ".name");
        }
        if (Fields.empty(service, "namespace")) {
            problems.required(field + ".namespace");
        }
        long port = Fields.number(service, "port");
        if (port < 1 || port > PORT_MAX) {
            problems.invalid(
                    field + ".port",
                    port,
                    "port is not valid: must be between 1 and 65535, inclusive");
        }
        String path = Fields.text(service, "path");
        if (!path.isEmpty() && !path.equals("/")) {
            path(path, field + ".path", problems);
        }
    }

    private static void path(String path, String field, Problems problems) {
        if (!path.startsWith("/")) {
            problems.invalid(field, path, "must start with a '/'");
            return;
        }
        String steps =
                path.endsWith("/") ? path.substring(1, path.length() - 1) : path.substring(1);
        int number = 0;
        for (var step : steps.split("/", -1)) {
            if (step.isEmpty()) {
                problems.invalid(field, path, "segment[" + number + "] may not be empty");
            }
            var wrong = step.isEmpty() ? List.<String>of() : Names.dns1123Subdomain(step);
            for (var one : wrong) {
                problems.invalid(field, path, "segment[" + number + "]: " + one);
            }
            number++;
        }
    }
}
