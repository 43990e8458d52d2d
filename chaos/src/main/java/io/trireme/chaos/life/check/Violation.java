package io.trireme.chaos.life.check;

/** A finding of the checker, with the name of the invariant that it breaks. */
public record Violation(String invariant, String message) {
    @Override
    public String toString() {
        return invariant + ": " + message;
    }
}
