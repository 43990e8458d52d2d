package io.trireme.protection.importing;

import tools.jackson.databind.JsonNode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The flags of the old cluster's programs on each machine, without dashes. */
final class OldFlags {
    static final String API_SERVER = "kube-apiserver";
    static final String KUBELET = "kubelet";
    static final String K3S = "k3s";

    /** The flags of k3s that it passes to its kubelet. */
    private static final String K3S_KUBELET = "resolv-conf|image-credential-provider-.*";

    private final SortedMap<String, Set<String>> machinesByProgram = new TreeMap<>();
    private final SortedMap<String, Flag> flags = new TreeMap<>();

    /**
     * @param values by machine; a flag may be repeated
     */
    record Flag(String program, String name, SortedMap<String, List<String>> values) {
        Stream<String> allValues() {
            return values.values().stream().flatMap(List::stream).distinct();
        }

        /** Each machine's value, with commas between repetitions. */
        Stream<String> joinedValues() {
            return values.values().stream().map(one -> String.join(",", one)).distinct();
        }

        /** Leaves the values out, because they may be secret. */
        @Override
        public String toString() {
            return "%s %s (%s)".formatted(program, name, String.join(", ", values.keySet()));
        }
    }

    /** Reads {@code --name=value} and {@code --name value}. */
    void addCommand(String program, String machine, List<String> words) {
        addMachine(program, machine);
        var rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            if (word.startsWith("-")) {
                addFlag(program, machine, word, rest);
            }
        }
    }

    private void addFlag(String program, String machine, String word, Deque<String> rest) {
        String[] flag = word.replaceFirst("^-+", "").split("=", 2);
        if (program.equals(K3S) && flag[0].endsWith("-arg") && !rest.isEmpty()) {
            addFlag(flag[0].replaceFirst("-arg$", ""), machine, rest.remove(), rest);
        } else if (flag.length == 2) {
            add(program, machine, flag[0], flag[1]);
        } else {
            boolean hasValue = !rest.isEmpty() && !rest.element().matches("--.*|-[a-z]");
            add(program, machine, flag[0], hasValue ? rest.remove() : "true");
        }
    }

    /** Reads the command line and the environment that k3s records on a Node. */
    void addK3s(String node, List<String> words, JsonNode environment) {
        addMachine(KUBELET, node);
        if (words.indexOf("server") == 0) {
            OldControlPlane.COMPONENTS.forEach(program -> addMachine(program, node));
        }
        addCommand(K3S, node, words);
        environment.forEachEntry((name, value) ->
                add(
                        K3S,
                        node,
                        name.replaceFirst("^K3S_", "").replace('_', '-').toLowerCase(Locale.ROOT),
                        value.asString("")));
    }

    void add(String program, String machine, String name, String value) {
        String owner = program.equals(K3S) && name.matches(K3S_KUBELET) ? KUBELET : program;
        addMachine(owner, machine);
        flags.computeIfAbsent(owner + " " + name, _ -> new Flag(owner, name, new TreeMap<>()))
                .values
                .computeIfAbsent(machine, _ -> new ArrayList<>())
                .add(value);
    }

    private void addMachine(String program, String machine) {
        machinesByProgram.computeIfAbsent(program, _ -> new TreeSet<>()).add(machine);
    }

    boolean knows(String program) {
        return machinesByProgram.containsKey(program);
    }

    Stream<Flag> all() {
        return flags.values().stream();
    }

    /** The values that any program on any machine has for a flag. */
    Stream<String> values(String name) {
        return all().filter(flag -> flag.name.equals(name)).flatMap(Flag::allValues).distinct();
    }

    Optional<String> find(String name) {
        return values(name).filter(value -> !value.isEmpty()).findFirst();
    }

    boolean isOn(String name) {
        return values(name).anyMatch("true"::equals);
    }

    /** A flag's value, if every machine that ran its program had the same. */
    Optional<String> findCommonValue(Flag flag) {
        boolean common =
                flag.values.keySet().equals(machinesByProgram.get(flag.program))
                        && flag.joinedValues().count() == 1;
        return flag.joinedValues().findFirst().filter(_ -> common);
    }
}
