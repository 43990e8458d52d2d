package io.trireme.node.linux;

import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.Element;
import io.trireme.node.linux.NftObject.NamedSet;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * The nft scripts that change a table, which is given as family and name. An object is added before
 * its use and deleted after it.
 */
public final class Transaction {
    private final String table;
    private final StringBuilder script = new StringBuilder();

    private Transaction(String table) {
        this.table = table;
    }

    /** Changes a table whose content is known. The script is empty if nothing changes. */
    public static String incremental(
            String table, Collection<NftObject> added, Collection<NftObject> deleted) {
        var transaction = new Transaction(table);
        transaction.elements("delete", deleted, Element::key);
        transaction.declare(added);
        transaction.fill(added);
        List<String> chains = only(Chain.class, deleted).stream().map(Chain::name).toList();
        chains.forEach(chain -> transaction.command("flush chain", chain));
        transaction.delete(
                chains, only(NamedSet.class, deleted).stream().map(NamedSet::name).toList());
        return transaction.script.toString();
    }

    /**
     * Rewrites a table of which only the names are known. Learned sets are kept, and so are the
     * base chains, which stay attached to their hooks.
     */
    public static String full(
            String table, Collection<NftObject> objects, Nftables.Contents existing) {
        var chains = new HashSet<>(only(Chain.class, objects).stream().map(Chain::name).toList());
        var learned =
                new HashSet<>(
                        only(NamedSet.class, objects).stream()
                                .filter(NamedSet::learned)
                                .map(NamedSet::name)
                                .toList());
        var transaction = new Transaction(table);
        transaction.command("add table", "");
        transaction.command("flush table", "");
        transaction.delete(
                existing.chains().stream().filter(name -> !chains.contains(name)).toList(),
                existing.sets().stream().filter(name -> !learned.contains(name)).toList());
        transaction.declare(objects);
        transaction.fill(objects);
        return transaction.script.toString();
    }

    /** Replaces the table, whatever it holds. Learned elements are lost. */
    public static String replace(String table, Collection<NftObject> objects) {
        var transaction = new Transaction(table);
        transaction.command("add table", "");
        transaction.command("delete table", "");
        transaction.command("add table", "");
        transaction.declare(objects);
        transaction.fill(objects);
        return transaction.script.toString();
    }

    /** Deletes the table if it exists. */
    public static String deleteTable(String table) {
        return "add table %1$s\ndelete table %1$s\n".formatted(table);
    }

    private void declare(Collection<NftObject> objects) {
        for (NamedSet set : only(NamedSet.class, objects)) {
            command(
                    set.map() ? "add map" : "add set",
                    set.name() + " { " + set.definition() + " }");
        }
        for (Chain chain : only(Chain.class, objects)) {
            command(
                    "add chain",
                    chain.name() + (chain.hook().isEmpty() ? "" : " { " + chain.hook() + " }"));
        }
    }

    private void fill(Collection<NftObject> objects) {
        for (Chain chain : only(Chain.class, objects)) {
            chain.rules().forEach(rule -> command("add rule", chain.name() + " " + rule));
        }
        elements("add", objects, e -> e.value().isEmpty() ? e.key() : e.key() + " : " + e.value());
    }

    /** The chains must be empty. Sets go first, because a verdict map refers to chains. */
    private void delete(List<String> chains, List<String> sets) {
        sets.forEach(set -> command("delete set", set));
        chains.forEach(chain -> command("delete chain", chain));
    }

    private void elements(
            String verb, Collection<NftObject> objects, Function<Element, String> text) {
        var bySet = new LinkedHashMap<String, StringJoiner>();
        for (Element element : only(Element.class, objects)) {
            bySet.computeIfAbsent(element.set(), _ -> new StringJoiner(",\n", " { ", " }"))
                    .add(text.apply(element));
        }
        bySet.forEach((set, elements) -> command(verb + " element", set + elements));
    }

    private void command(String verb, String rest) {
        script.append(verb).append(' ').append(table).append(' ').append(rest).append('\n');
    }

    private static <T> List<T> only(Class<T> type, Collection<NftObject> objects) {
        return objects.stream().filter(type::isInstance).map(type::cast).toList();
    }
}
