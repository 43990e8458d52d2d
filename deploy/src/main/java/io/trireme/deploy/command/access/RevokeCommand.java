package io.trireme.deploy.command.access;

import static io.trireme.api.text.TerminalText.printable;

import io.trireme.api.users.UserCertificates;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.operations.certificates.UserCertificateRoutes;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.util.concurrent.Callable;

/** Revokes the certificates of a user. */
@Command(
        name = "revoke",
        description = {
            "Revokes all client certificates that a user has, and ends that user's watches and sessions.",
            "The user's RoleBindings stay, and so do credentials that the user has obtained under other names."
        },
        mixinStandardHelpOptions = true)
final class RevokeCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @ParentCommand private CertificatesCommand parent;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            required = true,
            description = "the user, exactly as trireme history shows the name")
    private String user;

    @Option(
            names = "--dry-run",
            description = "list the user's recorded certificates, and change nothing")
    private boolean dryRun;

    @Mixin private Prompt prompt;
    @Mixin private ReportFormat output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterTarget cluster = parent.cluster();
        try (var client = cluster.client()) {
            var recorded =
                    client
                            .get(UserCertificateRoutes.USERS, UserCertificateRoutes.Listing.class)
                            .users()
                            .stream()
                            .filter(one -> one.user().equals(user))
                            .toList();
            if (recorded.isEmpty() && UserCertificates.isRevocable(user)) {
                spec.commandLine()
                        .getErr()
                        .printf(
                                "warning: no certificate of \"%s\" is recorded, so check the name's spelling%n",
                                printable(user))
                        .flush();
            }
            if (dryRun) {
                output.print(
                        spec.commandLine().getOut(),
                        new UserCertificateRoutes.Listing(recorded),
                        UserCertificatesCommand.text(recorded)
                                + "This is a dry run; nothing was changed.\n");
                return 0;
            }
            prompt.require(
                    "Revoke all certificates of \"%s\" in %s?"
                            .formatted(printable(user), cluster.name()));
            var record =
                    client.post(
                            UserCertificateRoutes.REVOKE,
                            new UserCertificateRoutes.Revocation(user),
                            UserCertificates.class);
            output.print(
                    spec.commandLine().getOut(),
                    record,
                    "The certificates of \"%s\" are revoked. To give access again, issue a new kubeconfig.%n"
                            .formatted(printable(user)));
        }
        return 0;
    }
}
