package io.trireme.api.cel;

import com.google.common.collect.ImmutableList;

import dev.cel.common.ast.CelExpr;
import dev.cel.parser.CelMacro;
import dev.cel.parser.CelMacroExprFactory;
import dev.cel.parser.CelStandardMacro;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The extension "lists" of CEL, which Kubernetes has since 1.34. */
final class ListExtension {
    static final String SORT_BY_KEYS = "@sortByAssociatedKeys";

    /** {@code list.sortBy(e, key)} computes the keys with {@code map}, and then sorts by them. */
    static final CelMacro SORT_BY =
            CelMacro.newReceiverMacro("sortBy", 2, ListExtension::expandSortBy);

    private ListExtension() {}

    static void register(Map<String, Implementation> into) {
        into.put(
                "list_slice",
                (args, _) -> slice((ListValue) args[0], (Long) args[1], (Long) args[2]));
        into.put("list_flatten", (args, budget) -> flatten((ListValue) args[0], 1, budget));
        into.put(
                "list_flatten_int",
                (args, budget) -> flatten((ListValue) args[0], (Long) args[1], budget));
        into.put(
                "list_reverse",
                (args, _) -> new ElementList(((ListValue) args[0]).laidOut().reversed()));
        into.put("list_distinct", (args, budget) -> distinct((ListValue) args[0], budget));
        into.put(
                "lists_range",
                (args, _) ->
                        new ElementList(
                                LongStream.range(0, (Long) args[0])
                                        .<Object>mapToObj(i -> i)
                                        .toList()));
        ListLibrary.forAll(
                into, "sort", (args, _) -> sort((ListValue) args[0], (ListValue) args[0]));
        ListLibrary.forAll(
                into, SORT_BY_KEYS, (args, _) -> sort((ListValue) args[0], (ListValue) args[1]));
    }

    private static Optional<CelExpr> expandSortBy(
            CelMacroExprFactory nodes, CelExpr list, ImmutableList<CelExpr> args) {
        String input = "@sortByInput";
        return CelStandardMacro.MAP
                .getDefinition()
                .getExpander()
                .expandMacro(nodes, nodes.newIdentifier(input), args)
                .map(keys ->
                        nodes.fold(
                                "#unused",
                                nodes.newList(),
                                input,
                                list,
                                nodes.newBoolLiteral(false),
                                nodes.newIdentifier(input),
                                nodes.newReceiverCall(
                                        SORT_BY_KEYS, nodes.newIdentifier(input), keys)));
    }

    private static Object slice(ListValue list, long start, long end) {
        if (start < 0 || start > end || end > list.size()) {
            return new Fault(
                    "cannot slice(%d, %d), list is length %d".formatted(start, end, list.size()));
        }
        // Only a list that additions have inflated is longer.
        if (end > ListValue.LAID_OUT_MAX) {
            throw new CostLimitException();
        }
        return new ElementList(
                IntStream.range((int) start, (int) end).mapToObj(list::get).toList());
    }

    private static Object flatten(ListValue list, long depth, Budget budget) {
        if (depth < 0) {
            return new Fault("level must be non-negative");
        }
        var flat = new ArrayList<Object>();
        addFlat(list, depth, flat, budget);
        return new ElementList(flat);
    }

    /**
     * Kubernetes charges only for the outer list. Inner ones are charged too, to bound the work.
     */
    private static void addFlat(ListValue list, long depth, List<Object> flat, Budget budget) {
        for (Object element : list.laidOut()) {
            if (depth > 0 && element instanceof ListValue inner) {
                budget.charge(inner.size());
                addFlat(inner, depth - 1, flat, budget);
            } else {
                flat.add(element);
            }
        }
    }

    private static Object distinct(ListValue list, Budget budget) {
        var kept = new ArrayList<Object>();
        for (Object element : list) {
            if (!Boolean.TRUE.equals(
                    ListLibrary.contains(new ElementList(kept), element, budget))) {
                kept.add(element);
            }
        }
        return new ElementList(kept);
    }

    private static Object sort(ListValue list, ListValue keyList) {
        List<Object> keys = keyList.laidOut();
        for (Object key : keys) {
            if (key instanceof Fault) {
                return key;
            }
            if (!Types.nameOf(key).equals(Types.nameOf(keys.getFirst()))) {
                return new Fault("list elements must have the same type");
            }
            if (!Integer.valueOf(0).equals(Operators.compare(key, key))) {
                return new Fault("list elements must be comparable");
            }
        }
        return new ElementList(
                IntStream.range(0, keys.size())
                        .boxed()
                        .sorted((one, other) ->
                                (Integer) Operators.compare(keys.get(one), keys.get(other)))
                        .map(list::get)
                        .toList());
    }
}
