package io.trireme.store.ratis.membership;

/** The last entry of a member's log. The greater one is more up to date (Raft §5.4.1). */
public record LogEnd(long term, long index) implements Comparable<LogEnd> {
    @Override
    public int compareTo(LogEnd other) {
        return term != other.term
                ? Long.compare(term, other.term)
                : Long.compare(index, other.index);
    }

    @Override
    public String toString() {
        return "entry %d of term %d".formatted(index, term);
    }
}
