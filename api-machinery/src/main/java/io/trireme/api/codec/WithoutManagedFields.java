package io.trireme.api.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Takes managed fields out of an object's JSON before it is parsed. They are half of its bytes, and
 * the names in them ({@code k:{"ip":"10.0.0.7"}}) differ from object to object: a parser that keeps
 * the names it has met, to meet them faster, has more to do with these than with all the rest.
 *
 * <p>It looks at little more than quotes and brackets of compact JSON, as servers send it. What it
 * does not understand it leaves as it is, and to the parser to complain of.
 */
public final class WithoutManagedFields {
    private static final byte[] OBJECT = "\"object\":".getBytes(UTF_8);
    private static final byte[] METADATA = "\"metadata\":".getBytes(UTF_8);
    private static final byte[] MANAGED_FIELDS = "\"managedFields\":".getBytes(UTF_8);
    private static final int NONE = -1;

    private final byte[] json;

    private WithoutManagedFields(byte[] json) {
        this.json = json;
    }

    /** An object; the same bytes if it has none. */
    public static byte[] ofObject(byte[] json) {
        return new WithoutManagedFields(json).cut(0);
    }

    /** As {@link #ofObject}, of the object in an event of a watch. */
    public static byte[] ofEvent(byte[] json) {
        var event = new WithoutManagedFields(json);
        return event.cut(event.member(0, OBJECT));
    }

    private byte[] cut(int object) {
        int value = member(member(object, METADATA), MANAGED_FIELDS);
        if (value == NONE) {
            return json;
        }
        int start = value - MANAGED_FIELDS.length;
        int end = JsonBytes.afterValue(json, value);
        if (at(end) == ',') {
            end++;
        } else if (at(end) != '}') {
            return json;
        } else if (at(start - 1) == ',') {
            start--;
        }
        byte[] rest = new byte[json.length - (end - start)];
        System.arraycopy(json, 0, rest, 0, start);
        System.arraycopy(json, end, rest, start, json.length - end);
        return rest;
    }

    /**
     * Where the value of a member begins.
     *
     * @param object where its object begins
     * @param name with quotes and colon
     */
    private int member(int object, byte[] name) {
        if (object == NONE || at(object) != '{') {
            return NONE;
        }
        int i = object + 1;
        while (at(i) == '"') {
            if (isAt(i, name)) {
                return i + name.length;
            }
            int colon = JsonBytes.afterString(json, i);
            int end = JsonBytes.afterValue(json, colon + 1);
            if (at(colon) != ':' || at(end) != ',') {
                return NONE;
            }
            i = end + 1;
        }
        return NONE;
    }

    private boolean isAt(int start, byte[] text) {
        int i = 0;
        while (i < text.length && at(start + i) == text[i]) {
            i++;
        }
        return i == text.length;
    }

    private int at(int index) {
        return JsonBytes.at(json, index);
    }
}
