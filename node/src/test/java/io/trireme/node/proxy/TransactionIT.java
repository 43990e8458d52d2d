package io.trireme.node.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.linux.NetworkNamespace;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.Transaction;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

@Tag("root")
final class TransactionIT {
    private static final LocalNode NODE = new LocalNode("here", "", List.of(), List.of());

    @ParameterizedTest
    @EnumSource
    void kernelAcceptsRandomChangesAndEndsUpAsAfterARewrite(FrontendRules.Layout layout)
            throws Exception {
        try (var namespace = NetworkNamespace.open()) {
            var nftables = new Nftables(namespace.commands());
            var random = new Random(1);
            var ruleset = new Ruleset(NODE, layout);
            nftables.apply(
                    Transaction.full(
                            BaseRules.TABLE, ruleset.objects(), nftables.list(BaseRules.TABLE)));

            for (int step = 0; step < 40; step++) {
                Ruleset.Change change = ruleset.update(TestService.randomPlans(random, NODE));
                nftables.apply(
                        Transaction.incremental(BaseRules.TABLE, change.added(), change.deleted()));
            }

            List<String> incremental = contents(namespace);
            nftables.apply(
                    Transaction.full(
                            BaseRules.TABLE, ruleset.objects(), nftables.list(BaseRules.TABLE)));
            assertEquals(incremental, contents(namespace));
            nftables.apply(Transaction.replace(BaseRules.TABLE, ruleset.objects()));
            assertEquals(incremental, contents(namespace));
        }
    }

    /** The rules and elements, sorted, because the listing's order depends on their history. */
    private static List<String> contents(NetworkNamespace namespace) throws InterruptedException {
        return Pattern.compile("[\n,{}]")
                .splitAsStream(namespace.run("nft", "list", "ruleset"))
                .map(String::strip)
                .sorted()
                .toList();
    }
}
