package io.trireme.client.json;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Quantity;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An interner for equal parts of objects, such as the pods of a Deployment, which differ in little
 * but their names. The objects must not be modified afterwards. Its table is bounded: each slot
 * keeps the latest part or a frequent one, so a rarely repeated part costs only a lookup. Not
 * thread-safe.
 */
public final class SharedParts {
    private static final int SLOT_BITS_MIN = 8;
    private static final int SLOT_BITS_MAX = 14;
    private static final int GROWTH_BITS = 2;
    private static final String MODELS = "io.fabric8.kubernetes.api.model.";

    /**
     * The table holds a larger part weakly, so that it does not outlive the objects that have it.
     */
    private static final int STRONG_SIZE_MAX = 16 << 10;

    private static final int PART_SIZE = 16;

    /** Golden ratio: spreads hashes that differ in few bits. */
    private static final int SPREAD = 0x9E3779B9;

    /** Grows on demand, because most kinds have few objects or none. */
    private int slotBits = SLOT_BITS_MIN;

    private Object[] slots = new Object[1 << SLOT_BITS_MIN];
    private int[] hashes = new int[1 << SLOT_BITS_MIN];

    /**
     * Whether a slot's part had a hit since the last collision, which protects it from eviction.
     * Most parts occur once, and would otherwise evict those that are worth sharing.
     */
    private boolean[] metAgain = new boolean[1 << SLOT_BITS_MIN];

    /** The number of misses since the table last grew. */
    private int wanted;

    private final Map<Class<?>, FieldsInUse> fieldsByClass = new HashMap<>();

    /**
     * The hash of the last result of {@link #shared}. It is computed bottom-up, so each part is
     * visited once; {@code hashCode} would recurse again at every level.
     */
    private int hash;

    /** The characters of all strings so far, plus {@link #PART_SIZE} for each part. */
    private long size;

    /** Replaces parts of an object with equal parts of earlier objects. */
    public void shareIn(HasMetadata object) {
        shareFields(object);
    }

    @SuppressWarnings("ReferenceEquality") // Whether it is another object is the question.
    private void shareFields(Object bean) {
        int all = 1;
        var fields = fieldsByClass.computeIfAbsent(bean.getClass(), FieldsInUse::new);
        for (ModelField field : fields.next(bean)) {
            Object value = field.get(bean);
            if (value != null) {
                Object shared = shared(value);
                if (shared != value) {
                    field.set(bean, shared);
                }
                all = 31 * all + hash;
            }
        }
        hash = all;
    }

    private Object shared(Object part) {
        long start = size;
        size += PART_SIZE;
        if (part instanceof String text) {
            size += text.length();
            hash = part.hashCode();
            return known(part, start);
        }
        if (part instanceof ArrayList<?> list) {
            list.trimToSize();
            return list.isEmpty()
                    ? none(Collections.emptyList())
                    : known(shareElements(list), start);
        }
        // As the codec makes them; others may be immutable.
        if (part instanceof HashMap<?, ?> map) {
            return map.isEmpty() ? none(Collections.emptyMap()) : known(shareValues(map), start);
        }
        if (part.getClass().getName().startsWith(MODELS)) {
            shareFields(part);
            return isOnesOwn(part) ? part : known(part, start);
        }
        hash = part.hashCode();
        return part;
    }

    private Object none(Object empty) {
        hash = 1;
        return empty;
    }

    @SuppressWarnings("unchecked") // An equal element is of the same class.
    private Object shareElements(List<?> list) {
        int all = 1;
        var elements = (List<Object>) list;
        for (int i = 0; i < elements.size(); i++) {
            elements.set(i, sharedOrNull(elements.get(i)));
            all = 31 * all + hash;
        }
        hash = all;
        return list;
    }

    @SuppressWarnings("unchecked") // As above.
    private Object shareValues(Map<?, ?> map) {
        int all = 0;
        for (var entry : ((Map<Object, Object>) map).entrySet()) {
            entry.setValue(sharedOrNull(entry.getValue()));
            // Equal maps may have another order.
            all += (entry.getKey().hashCode() * SPREAD) ^ hash;
        }
        hash = all;
        return map;
    }

    private Object sharedOrNull(Object element) {
        hash = 0;
        return element == null ? null : shared(element);
    }

    /** A value with a uid or an address is unique, but its parts may be shared. */
    private static boolean isOnesOwn(Object model) {
        return model instanceof ObjectMeta || model.getClass().getSimpleName().endsWith("Status");
    }

    /**
     * @param start the value of {@link #size} before the part was visited
     */
    private Object known(Object part, long start) {
        int slot = slotOf(hash);
        // The hash is of the text too: to their model 1Gi and 1024Mi are equal, to people not.
        if (hashes[slot] == hash) {
            Object known = slots[slot] instanceof WeakReference<?> weak ? weak.get() : slots[slot];
            // Parts of both are the same objects by now, so this does not go deep.
            if (known != null && known.getClass().equals(part.getClass()) && same(known, part)) {
                metAgain[slot] = true;
                return known;
            }
        }
        if (metAgain[slot]) {
            metAgain[slot] = false;
        } else {
            slots[slot] = size - start > STRONG_SIZE_MAX ? new WeakReference<>(part) : part;
            hashes[slot] = hash;
        }
        wanted++;
        if (wanted > slots.length && slotBits < SLOT_BITS_MAX) {
            grow();
        }
        return part;
    }

    private static boolean same(Object known, Object part) {
        if (known instanceof Quantity one && part instanceof Quantity other) {
            // Their own comparison computes both numbers, and is of no use here: see above.
            return Objects.equals(one.getAmount(), other.getAmount())
                    && Objects.equals(one.getFormat(), other.getFormat());
        }
        return known.equals(part);
    }

    private int slotOf(int partsHash) {
        return (partsHash * SPREAD) >>> (Integer.SIZE - slotBits);
    }

    private void grow() {
        Object[] parts = slots;
        int[] partsHashes = hashes;
        slotBits += GROWTH_BITS;
        slots = new Object[1 << slotBits];
        hashes = new int[1 << slotBits];
        metAgain = new boolean[1 << slotBits];
        wanted = 0;
        for (int i = 0; i < parts.length; i++) {
            int slot = slotOf(partsHashes[i]);
            if (parts[i] != null) {
                slots[slot] = parts[i];
                hashes[slot] = partsHashes[i];
            }
        }
    }
}
