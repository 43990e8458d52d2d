package io.trireme.server.differential;

/** The result of one run of a sequence. */
sealed interface Outcome {
    /** Both clusters agreed for as long as their states were determined. */
    record Agreed(String summary) implements Outcome {}

    /**
     * @param sequence the steps up to the one that showed the difference
     * @param beyondBounds whether Trireme left the {@link Bounds}, which no race excuses
     */
    record Differed(Sequence sequence, String difference, boolean beyondBounds) implements Outcome {
        @Override
        public String toString() {
            return sequence + "\n" + difference;
        }
    }
}
