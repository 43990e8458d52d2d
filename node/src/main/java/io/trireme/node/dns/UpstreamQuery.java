package io.trireme.node.dns;

import java.util.Optional;

/**
 * Everything of a query that an upstream server's answer depends on, and so the key of the cache.
 *
 * @param question its name is in lower case
 */
record UpstreamQuery(Question question, Optional<Message.Edns> edns, boolean checkingDisabled) {
    static UpstreamQuery of(Question question, Message query) {
        return new UpstreamQuery(
                question,
                query.edns().map(Message.Edns::own),
                query.has(Message.CHECKING_DISABLED));
    }

    Message toMessage(int id) {
        int flags =
                Message.RECURSION_DESIRED
                        | Message.AUTHENTIC_DATA
                        | (checkingDisabled ? Message.CHECKING_DISABLED : 0);
        return new Message(id, flags, Optional.of(question), Answer.EMPTY, edns);
    }
}
