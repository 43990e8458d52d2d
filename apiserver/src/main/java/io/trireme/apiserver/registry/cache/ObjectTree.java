package io.trireme.apiserver.registry.cache;

import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Objects ordered by group and path, which never change: one more or less gives another tree that
 * shares all but a few nodes with this one. So a reader keeps what it saw, and neither reading nor
 * changing copies the whole.
 *
 * <p>Balanced by weight; the parameters are those that Hirai and Yamamoto proved right ("Balancing
 * weight-balanced trees", 2011).
 */
final class ObjectTree {
    private static final int WEIGHT_RATIO_MAX = 3;
    private static final int SINGLE_ROTATION_RATIO = 2;

    private final Function<CachedObject, String> group;

    /** Null without objects. */
    private final Node root;

    /** A subtree; null stands for one without objects. */
    private record Node(Node left, CachedObject object, Node right, int size) {
        static Node of(Node left, CachedObject object, Node right) {
            return new Node(left, object, right, sizeOf(left) + 1 + sizeOf(right));
        }

        static int sizeOf(Node node) {
            return node == null ? 0 : node.size;
        }
    }

    private ObjectTree(Function<CachedObject, String> group, Node root) {
        this.group = group;
        this.root = root;
    }

    /**
     * @param group of an object; for the same object always the same
     */
    static ObjectTree by(Function<CachedObject, String> group) {
        return new ObjectTree(group, null);
    }

    int size() {
        return Node.sizeOf(root);
    }

    Optional<CachedObject> find(String group, String path) {
        var node = root;
        while (node != null) {
            int order = compare(group, path, node.object());
            if (order == 0) {
                return Optional.of(node.object());
            }
            node = order < 0 ? node.left() : node.right();
        }
        return Optional.empty();
    }

    /** Takes the place of an object of the same group and path. */
    ObjectTree with(CachedObject object) {
        return new ObjectTree(group, with(root, group.apply(object), object));
    }

    /** Also removes the object's previous version, if that is in another group. */
    ObjectTree with(CachedObject object, Optional<CachedObject> previous) {
        boolean moved =
                previous.isPresent() && !group.apply(previous.get()).equals(group.apply(object));
        return (moved ? without(previous.get()) : this).with(object);
    }

    ObjectTree without(CachedObject object) {
        return new ObjectTree(group, without(root, object));
    }

    List<CachedObject> all() {
        return new Range(root, 0, size());
    }

    /** The objects of a group, all of them or those of a namespace; ordered by path. */
    List<CachedObject> of(String group, String namespace) {
        if (namespace.isEmpty()) {
            return new Range(root, countBefore(group, ""), countBefore(group + '\0', ""));
        }
        // '0' follows '/' so that the two bounds enclose exactly the paths "namespace/…".
        return new Range(
                root, countBefore(group, namespace + '/'), countBefore(group, namespace + '0'));
    }

    private int countBefore(String group, String path) {
        int count = 0;
        var node = root;
        while (node != null) {
            if (compare(group, path, node.object()) > 0) {
                count += Node.sizeOf(node.left()) + 1;
                node = node.right();
            } else {
                node = node.left();
            }
        }
        return count;
    }

    private int compare(String group, String path, CachedObject object) {
        int order = group.compareTo(this.group.apply(object));
        return order == 0 ? path.compareTo(object.path()) : order;
    }

    private Node with(Node node, String objectGroup, CachedObject object) {
        if (node == null) {
            return Node.of(null, object, null);
        }
        int order = compare(objectGroup, object.path(), node.object());
        if (order == 0) {
            return Node.of(node.left(), object, node.right());
        }
        return order < 0
                ? balanced(with(node.left(), objectGroup, object), node.object(), node.right())
                : balanced(node.left(), node.object(), with(node.right(), objectGroup, object));
    }

    private Node without(Node node, CachedObject object) {
        if (node == null) {
            return null;
        }
        int order = compare(group.apply(object), object.path(), node.object());
        if (order == 0) {
            return joined(node.left(), node.right());
        }
        return order < 0
                ? balanced(without(node.left(), object), node.object(), node.right())
                : balanced(node.left(), node.object(), without(node.right(), object));
    }

    private Node joined(Node left, Node right) {
        if (left == null) {
            return right;
        }
        if (right == null) {
            return left;
        }
        if (left.size() > right.size()) {
            var last = left;
            while (last.right() != null) {
                last = last.right();
            }
            return balanced(without(left, last.object()), last.object(), right);
        }
        var first = right;
        while (first.left() != null) {
            first = first.left();
        }
        return balanced(left, first.object(), without(right, first.object()));
    }

    private static Node balanced(Node left, CachedObject object, Node right) {
        int leftSize = Node.sizeOf(left);
        int rightSize = Node.sizeOf(right);
        if (leftSize + rightSize > 1) {
            if (rightSize > WEIGHT_RATIO_MAX * leftSize) {
                return rotatedLeft(left, object, right);
            }
            if (leftSize > WEIGHT_RATIO_MAX * rightSize) {
                return rotatedRight(left, object, right);
            }
        }
        return Node.of(left, object, right);
    }

    private static Node rotatedLeft(Node left, CachedObject object, Node right) {
        var inner = right.left();
        if (Node.sizeOf(inner) < SINGLE_ROTATION_RATIO * Node.sizeOf(right.right())) {
            return Node.of(Node.of(left, object, inner), right.object(), right.right());
        }
        return Node.of(
                Node.of(left, object, inner.left()),
                inner.object(),
                Node.of(inner.right(), right.object(), right.right()));
    }

    private static Node rotatedRight(Node left, CachedObject object, Node right) {
        var inner = left.right();
        if (Node.sizeOf(inner) < SINGLE_ROTATION_RATIO * Node.sizeOf(left.left())) {
            return Node.of(left.left(), left.object(), Node.of(inner, object, right));
        }
        return Node.of(
                Node.of(left.left(), left.object(), inner.left()),
                inner.object(),
                Node.of(inner.right(), object, right));
    }

    /** The objects between two places; in a loop the iterator is faster than {@link #get}. */
    private static final class Range extends AbstractList<CachedObject> {
        private final Node root;
        private final int from;
        private final int to;

        Range(Node root, int from, int to) {
            this.root = root;
            this.from = from;
            this.to = to;
        }

        @Override
        public int size() {
            return to - from;
        }

        @Override
        public CachedObject get(int index) {
            int wanted = from + Objects.checkIndex(index, size());
            var node = root;
            while (true) {
                int place = Node.sizeOf(node.left());
                if (wanted == place) {
                    return node.object();
                }
                if (wanted < place) {
                    node = node.left();
                } else {
                    wanted -= place + 1;
                    node = node.right();
                }
            }
        }

        @Override
        public List<CachedObject> subList(int begin, int end) {
            Objects.checkFromToIndex(begin, end, size());
            return new Range(root, from + begin, from + end);
        }

        @Override
        public Iterator<CachedObject> iterator() {
            return new Walk(root, from, to - from);
        }
    }

    private static final class Walk implements Iterator<CachedObject> {
        /** Nodes still to be visited whose left subtrees are done with, the next one on top. */
        private final ArrayDeque<Node> ahead = new ArrayDeque<>();

        private int remaining;

        Walk(Node root, int from, int count) {
            remaining = count;
            int wanted = from;
            var node = root;
            while (node != null) {
                int place = Node.sizeOf(node.left());
                if (wanted <= place) {
                    ahead.push(node);
                    node = wanted == place ? null : node.left();
                } else {
                    wanted -= place + 1;
                    node = node.right();
                }
            }
        }

        @Override
        public boolean hasNext() {
            return remaining > 0;
        }

        @Override
        public CachedObject next() {
            if (remaining == 0) {
                throw new NoSuchElementException();
            }
            remaining--;
            var visited = ahead.pop();
            for (var node = visited.right(); node != null; node = node.left()) {
                ahead.push(node);
            }
            return visited.object();
        }
    }
}
