package io.trireme.chaos.scenario;

/** The cluster broke a promise. */
public final class ScenarioFailure extends RuntimeException {
    public ScenarioFailure(String message) {
        super(message);
    }
}
