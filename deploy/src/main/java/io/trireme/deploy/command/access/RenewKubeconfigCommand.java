package io.trireme.deploy.command.access;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.api.pem.ClusterTrust;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.UserCertificate;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.NamedKubeconfig;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.operations.rotation.CredentialRoute;
import io.trireme.protection.backup.NewFile;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Carries the caller's kubeconfig over a CA rotation. It writes a new file, because the old one may
 * hold other clusters.
 */
@Command(
        name = "renew-kubeconfig",
        description = {
            "Writes a copy of your kubeconfig's context that still works after a CA rotation.",
            "The copy trusts the new CA. Between `rotate-ca` and `rotate-ca finish`, an administrator's client certificate is replaced too, with the same name, groups and expiry."
        },
        mixinStandardHelpOptions = true)
final class RenewKubeconfigCommand implements Callable<Integer> {
    @ParentCommand private CertificatesCommand parent;
    @Mixin private ProgressDisplay display;

    @Parameters(paramLabel = "FILE", description = "the file to create; it must not exist")
    private Path file;

    @Option(names = "--dry-run", description = "print what would be written, and exit")
    private boolean dryRun;

    private record Result(boolean dryRun, String file, boolean newCertificate) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterTarget cluster = parent.cluster();
        NamedKubeconfig old =
                cluster.findKubeconfig()
                        .orElseThrow(() ->
                                new ConfigException(
                                        "name the kubeconfig to renew with --kubeconfig"));
        try (var made = NewFile.begin(file);
                var client = new AdminClient(cluster.endpoint(), AdminClient.TIMEOUT)) {
            var found = client.get(CredentialRoute.PATH, CredentialRoute.Finding.class);
            if (found.oldToken()) {
                throw new RejectedException(RotationLockout.OLD_TOKEN);
            }
            if (found.oldCertificate() && old.context().findIdentity().isEmpty()) {
                throw new RejectedException(
                        "your certificate comes from an exec plugin, which must obtain one of the new CA");
            }
            if (!dryRun) {
                ObjectNode user = user(old.context());
                if (found.oldCertificate()) {
                    replaceCertificate(user, client);
                }
                write(
                        made,
                        document(
                                old.context(),
                                user,
                                client.get(ClusterTrust.PATH, ClusterTrust.class)));
            }
            display.result(
                    "%s %s, with the current CA of %s and %s."
                            .formatted(
                                    dryRun ? "Would write" : "Wrote",
                                    made.target(),
                                    old.name(),
                                    found.oldCertificate()
                                            ? "a new client certificate"
                                            : "your present credentials"));
            display.report(new Result(dryRun, made.target().toString(), found.oldCertificate()));
            return 0;
        }
    }

    /** The copy may be in another directory, so its paths are absolute. */
    private static ObjectNode user(KubeconfigContext context) {
        ObjectNode user = JsonMapper.shared().createObjectNode();
        context.user().deepCopy().forEachEntry(user::set);
        Path source = context.userFile().toAbsolutePath();
        for (String field : List.of("client-certificate", "client-key", "tokenFile")) {
            if (!user.path(field).asString("").isEmpty()) {
                user.put(field, source.resolveSibling(user.path(field).asString()).toString());
            }
        }
        String command = user.at("/exec/command").asString("");
        if (command.contains("/")) {
            user.withObjectProperty("exec")
                    .put("command", source.resolveSibling(command).toString());
        }
        return user;
    }

    private static void replaceCertificate(ObjectNode user, AdminClient client)
            throws IOException, InterruptedException {
        var issued =
                UserCertificate.request(key ->
                        client.post(
                                        CredentialRoute.PATH,
                                        new CredentialRoute.NewKey(
                                                Base64.getEncoder()
                                                        .encodeToString(key.getEncoded())),
                                        CredentialRoute.Reissued.class)
                                .certificate());
        embed(user, "client-certificate", issued.certificate());
        embed(user, "client-key", issued.key());
    }

    /** The old CA is left out, because it may have leaked. */
    private static ObjectNode document(
            KubeconfigContext context, ObjectNode user, ClusterTrust trust) {
        String name = context.name();
        ObjectNode cluster = (ObjectNode) context.cluster().deepCopy();

        embed(
                cluster,
                "certificate-authority",
                trust.rotated() && !trust.signer().isEmpty() ? trust.signer() : trust.cas());
        ObjectNode root =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("apiVersion", "v1")
                        .put("kind", "Config")
                        .put("current-context", name);
        root.putArray("clusters").addObject().put("name", name).set("cluster", cluster);
        root.putArray("users").addObject().put("name", name).set("user", user);
        ObjectNode entry =
                root.putArray("contexts")
                        .addObject()
                        .put("name", name)
                        .putObject("context")
                        .put("cluster", name)
                        .put("user", name);
        context.findNamespace().ifPresent(namespace -> entry.put("namespace", namespace));
        return root;
    }

    private static void embed(ObjectNode entry, String field, String pem) {
        entry.remove(field);
        entry.put(
                field + "-data",
                Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.UTF_8)));
    }

    /** The file gets its name only after a server has accepted it. */
    private static void write(NewFile made, ObjectNode document)
            throws IOException, InterruptedException {
        made.write(out ->
                out.write((document.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8)));
        var written = NamedKubeconfig.read(List.of(made.part()), Optional.empty());
        try (var client = new AdminClient(written.endpoint(), AdminClient.TIMEOUT)) {
            var _ = client.get(CredentialRoute.PATH, CredentialRoute.Finding.class);
        } catch (IOException e) {
            throw new IOException(
                    "the new kubeconfig does not work, so it was not written: " + e.getMessage(),
                    e);
        }
        made.keep();
    }
}
