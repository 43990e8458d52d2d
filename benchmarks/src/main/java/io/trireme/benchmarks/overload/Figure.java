package io.trireme.benchmarks.overload;

/** One row of the result table. */
record Figure(String what, String goal, String result, boolean met) {
    static final String HEADER = "| what | goal | result | met |\n|---|---|---|---|";

    String row() {
        return "| " + String.join(" | ", what, goal, result, met ? "yes" : "**no**") + " |";
    }
}
