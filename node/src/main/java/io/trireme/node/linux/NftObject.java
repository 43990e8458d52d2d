package io.trireme.node.linux;

import java.util.List;

/** A set, chain or element of an nftables table. */
public sealed interface NftObject {
    /**
     * A set or a map.
     *
     * @param learned whether packets add its elements, which a restart has to keep
     */
    record NamedSet(String name, boolean map, String definition, boolean learned)
            implements NftObject {
        public static NamedSet set(String name, String definition) {
            return new NamedSet(name, false, definition, false);
        }

        public static NamedSet map(String name, String definition) {
            return new NamedSet(name, true, definition, false);
        }
    }

    /**
     * A chain with its rules.
     *
     * @param hook the type, hook and priority of a base chain; empty for others
     */
    record Chain(String name, String hook, List<String> rules) implements NftObject {
        public Chain(String name, List<String> rules) {
            this(name, "", rules);
        }
    }

    /**
     * An element of a set or a map.
     *
     * @param value empty in a set
     */
    record Element(String set, String key, String value) implements NftObject {}
}
