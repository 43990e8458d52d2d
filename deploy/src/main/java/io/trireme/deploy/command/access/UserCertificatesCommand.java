package io.trireme.deploy.command.access;

import static io.trireme.api.text.TerminalText.printable;

import io.trireme.api.users.UserCertificates;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.operations.certificates.UserCertificateRoutes;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;

/** Lists the recorded certificates of users. */
@Command(
        name = "list",
        description = {
            "Lists the certificates that the cluster has issued to users, and the revocations.",
            "A certificate from release 0.4.0 is not listed, but can be revoked."
        },
        mixinStandardHelpOptions = true)
final class UserCertificatesCommand implements Callable<Integer> {
    private static final String ROW = "%-24s  %-20s  %-20s  %s%n";

    @Spec private CommandSpec spec;
    @ParentCommand private CertificatesCommand parent;
    @Mixin private ReportFormat output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (var client = parent.cluster().client()) {
            var listing =
                    client.get(UserCertificateRoutes.USERS, UserCertificateRoutes.Listing.class);
            output.print(spec.commandLine().getOut(), listing, text(listing.users()));
        }
        return 0;
    }

    static String text(List<UserCertificates> users) {
        if (users.isEmpty()) {
            return "No certificate of a user is recorded.\n";
        }
        var text = new StringBuilder(ROW.formatted("USER", "ISSUED", "EXPIRES", "GROUPS"));
        for (UserCertificates record : users) {
            String user = printable(record.user());
            record.revoked()
                    .ifPresent(time ->
                            text.append(
                                    "%-24s  all certificates up to %s are revoked%n"
                                            .formatted(user, time)));
            for (var one : record.issued()) {
                text.append(
                        ROW.formatted(
                                user,
                                one.recorded(),
                                one.expires(),
                                one.groups().isEmpty()
                                        ? "-"
                                        : printable(String.join(", ", one.groups()))));
            }
        }
        return text.toString();
    }
}
