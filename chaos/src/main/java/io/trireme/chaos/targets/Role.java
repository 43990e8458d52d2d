package io.trireme.chaos.targets;

/** A function that one server leads at a time. */
public enum Role {
    STORE("store"),
    CONTROLLERS("controller-manager"),
    SCHEDULER("scheduler");

    private final String key;

    Role(String key) {
        this.key = key;
    }

    /** The name in the status routes. */
    public String key() {
        return key;
    }

    /** The name in a sentence. */
    public String label() {
        return key.replace('-', ' ');
    }
}
