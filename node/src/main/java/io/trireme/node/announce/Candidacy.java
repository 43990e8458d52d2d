package io.trireme.node.announce;

/** What a machine may do with an address. */
public enum Candidacy {
    /** It only follows the election, so that it need not wait once it is a candidate. */
    NONE,
    /** It keeps the address if it holds it, but does not claim it. */
    KEEP,
    /** It also claims the address when nobody holds it. */
    FULL
}
