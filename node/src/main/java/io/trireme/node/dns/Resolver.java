package io.trireme.node.dns;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Decides where a query is answered, and follows the aliases of ExternalName Services. */
final class Resolver {
    private static final int ALIASES_MAX = 8;

    private final ZoneCache zone;
    private final Forwarder forwarder;
    private final Predicate<InetAddress> mayForward;

    Resolver(ZoneCache zone, Forwarder forwarder, Predicate<InetAddress> mayForward) {
        this.mayForward = mayForward;
        this.zone = zone;
        this.forwarder = forwarder;
    }

    /** Calls {@code done} once, on the event loop: at once unless an upstream server is asked. */
    void resolve(Message query, InetAddress client, Consumer<Answer> done) {
        if (query.has(Message.OPCODE)) {
            done.accept(Answer.of(DnsResponseCode.NOTIMP));
        } else if (query.question().isEmpty()) {
            done.accept(Answer.of(DnsResponseCode.FORMERR));
        } else if (query.edns().isPresent() && query.edns().get().version() != 0) {
            done.accept(Answer.of(DnsResponseCode.BADVERS_OR_BADSIG));
        } else if (isRefused(query.question().get())) {
            done.accept(Answer.of(DnsResponseCode.REFUSED));
        } else {
            resolve(query, client, query.question().get().inLowerCase(), 0, done);
        }
    }

    private static boolean isRefused(Question question) {
        return question.dnsClass() != DnsRecord.CLASS_IN
                || question.type().equals(DnsRecordType.AXFR)
                || question.type().equals(DnsRecordType.IXFR);
    }

    private void resolve(
            Message query,
            InetAddress client,
            Question question,
            int aliases,
            Consumer<Answer> done) {
        Optional<Answer> own = zone.lookUp(question);
        if (own.isEmpty()) {
            if (!mayForward.test(client)) {
                // Clients try cluster names with the node's search domains, and may stop at an
                // error.
                done.accept(Answer.of(DnsResponseCode.NXDOMAIN));
            } else if (!forwarder.hasUpstream()
                    && ReverseNames.parse(question.name()).isPresent()) {
                // Servers look up their clients' addresses, and musl waits seconds after SERVFAIL.
                done.accept(Answer.of(DnsResponseCode.NXDOMAIN));
            } else {
                forwarder.forward(UpstreamQuery.of(question, query), client, done);
            }
        } else if (!isAlias(own.get()) || ClusterZone.asksFor(question, DnsRecordType.CNAME)) {
            done.accept(own.get());
        } else if (aliases == ALIASES_MAX) {
            done.accept(Answer.SERVER_FAILURE);
        } else {
            ResourceRecord alias = own.get().records().getFirst();
            var target =
                    new Question(alias.data().names().getFirst(), question.type()).inLowerCase();
            resolve(
                    query,
                    client,
                    target,
                    aliases + 1,
                    answer -> done.accept(answer.behind(alias)));
        }
    }

    private static boolean isAlias(Answer answer) {
        return !answer.records().isEmpty()
                && answer.records().getFirst().type().equals(DnsRecordType.CNAME);
    }
}
