package io.trireme.api.cel;

import io.trireme.api.cel.AccessJudge.Answer;
import io.trireme.api.cel.AccessJudge.Question;
import io.trireme.api.cel.AccessJudge.ServiceAccount;

import java.util.Map;
import java.util.Optional;

/**
 * The functions by which expressions of admission ask what users may do (KEP-3488), and the one
 * that helps with paths of JSON patches.
 */
final class AuthorizerLibrary {
    static final String PACKAGE = "kubernetes.authorization.";

    /** Whose rights are asked for. */
    record Authorizer(AccessJudge judge, Optional<ServiceAccount> account) {}

    /** A group of resources is chosen. */
    record GroupCheck(Authorizer authorizer, String group) {}

    /** All is known but the verb: of a path, or of a resource. */
    record Check(Authorizer authorizer, Question question) {
        boolean ofPath() {
            return question.resource().isEmpty();
        }

        private Answer with(String verb) {
            return authorizer.judge().judge(question(verb, question.subresource()));
        }

        private Question question(String verb, String subresource) {
            return new Question(
                    authorizer.account(),
                    verb,
                    question.path(),
                    question.group(),
                    question.resource(),
                    subresource,
                    question.namespace(),
                    question.name(),
                    question.fieldSelector(),
                    question.labelSelector());
        }

        Check subresource(String subresource) {
            return new Check(authorizer, question("", subresource));
        }

        Check object(String namespace, String name) {
            return narrowed(namespace, name, question.fieldSelector(), question.labelSelector());
        }

        Check selectors(String fields, String labels) {
            return narrowed(question.namespace(), question.name(), fields, labels);
        }

        private Check narrowed(String namespace, String name, String fields, String labels) {
            return new Check(
                    authorizer,
                    new Question(
                            authorizer.account(),
                            "",
                            "",
                            question.group(),
                            question.resource(),
                            question.subresource(),
                            namespace,
                            name,
                            fields,
                            labels));
        }
    }

    private AuthorizerLibrary() {}

    static Check check(Authorizer authorizer, String group, String resource) {
        return new Check(
                authorizer,
                new Question(authorizer.account(), "", "", group, resource, "", "", "", "", ""));
    }

    static void register(Map<String, Implementation> into) {
        into.put(
                "authorizer_serviceaccount",
                (args, _) ->
                        new Authorizer(
                                ((Authorizer) args[0]).judge(),
                                Optional.of(
                                        new ServiceAccount((String) args[1], (String) args[2]))));
        into.put(
                "authorizer_path",
                (args, _) -> {
                    var authorizer = (Authorizer) args[0];
                    return new Check(
                            authorizer,
                            new Question(
                                    authorizer.account(),
                                    "",
                                    (String) args[1],
                                    "",
                                    "",
                                    "",
                                    "",
                                    "",
                                    "",
                                    ""));
                });
        into.put(
                "authorizer_group",
                (args, _) -> new GroupCheck((Authorizer) args[0], (String) args[1]));
        into.put(
                "groupcheck_resource",
                (args, _) -> {
                    var group = (GroupCheck) args[0];
                    return check(group.authorizer(), group.group(), (String) args[1]);
                });
        into.put(
                "resourcecheck_subresource",
                (args, _) -> ((Check) args[0]).subresource((String) args[1]));
        into.put(
                "resourcecheck_namespace",
                (args, _) -> {
                    var check = (Check) args[0];
                    return check.object((String) args[1], check.question().name());
                });
        into.put(
                "resourcecheck_name",
                (args, _) -> {
                    var check = (Check) args[0];
                    return check.object(check.question().namespace(), (String) args[1]);
                });
        into.put(
                "authorizer_fieldselector",
                (args, _) -> {
                    var check = (Check) args[0];
                    return check.selectors((String) args[1], check.question().labelSelector());
                });
        into.put(
                "authorizer_labelselector",
                (args, _) -> {
                    var check = (Check) args[0];
                    return check.selectors(check.question().fieldSelector(), (String) args[1]);
                });
        into.put("pathcheck_check", (args, _) -> ((Check) args[0]).with((String) args[1]));
        into.put("resourcecheck_check", (args, _) -> ((Check) args[0]).with((String) args[1]));
        into.put("decision_allowed", (args, _) -> ((Answer) args[0]).allowed());
        into.put("decision_reason", (args, _) -> ((Answer) args[0]).reason());
        into.put("decision_errored", (args, _) -> !((Answer) args[0]).error().isEmpty());
        into.put("decision_error", (args, _) -> ((Answer) args[0]).error());
        into.put(
                "string_jsonpatch_escapeKey_string",
                (args, _) -> ((String) args[0]).replace("~", "~0").replace("/", "~1"));
    }
}
