package io.trireme.apiserver.registry;

/** How an answer stands to the recorded one. */
public sealed interface ReplayOutcome {
    record Equal() implements ReplayOutcome {}

    /**
     * @param why the differences, one per line
     * @param print of the whole answer, by which another one is noticed; empty if each run has its
     *     own
     */
    record Different(String why, String print) implements ReplayOutcome {
        public Different(String why) {
            this(why, "");
        }
    }

    /**
     * It could not be asked for or compared.
     *
     * @param why what is missing
     */
    record PassedOver(String why) implements ReplayOutcome {}

    default ReplayOutcome and(ReplayOutcome other) {
        if (this instanceof Different(var why, var print) && other instanceof Different more) {
            return new Different(why + "\n" + more.why(), print);
        }
        return this instanceof Equal ? other : this;
    }
}
