import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Writes the table of protobuf messages (messages.tsv) from the type information that every Go
 * program carries. The tags of Kubernetes' structs have each field's number, its JSON name, and
 * whether it is omitted when unset. The programs are not run.
 *
 * <p>Arguments: the file to write, and Go programs of one Kubernetes release for linux/amd64,
 * stripped or not. kube-apiserver alone has all API groups.
 */
final class MessageTable {
    private static final Pattern JSON = Pattern.compile("json:\"([^\"]*)\"");
    private static final Pattern PROTOBUF = Pattern.compile("protobuf:\"[^\",]*,(\\d+)[^\"]*\"");

    private static final Pattern API_TYPE =
            Pattern.compile(
                    "k8s\\.io/(api/\\w+|apimachinery/pkg/apis/meta"
                            + "|apiextensions-apiserver/pkg/apis/apiextensions)/v\\w+\\.[A-Z]\\w*");

    /** Messages that the codec reads by code of its own, or that nothing refers to. */
    private static final Pattern OWN_CODE =
            Pattern.compile(
                    ".*\\.(IntOrString|Quantity|QuantityValue|JSONSchemaPropsOr\\w+)"
                            + "|.*\\.meta\\.v1\\.(Time|MicroTime|Timestamp|Duration|TypeMeta)");

    /** Messages around any JSON. */
    private static final Pattern RAW = Pattern.compile(".*\\.(RawExtension|FieldsV1|JSON)");

    /** Slices with a message of their own, marked {@code +protobuf.nullable} in Go's source. */
    private static final Pattern WRAPPED = Pattern.compile(".*\\.(ExtraValue|Verbs)");

    /** Protobuf types by Go's {@code reflect.Kind}. */
    private static final Map<Integer, String> SCALARS =
            Map.of(1, "bool", 2, "int64", 5, "int32", 6, "int64", 14, "double", 24, "string");

    private final GoTypes go;
    private final Map<String, String> lines;

    private MessageTable(GoTypes go, Map<String, String> lines) {
        this.go = go;
        this.lines = lines;
    }

    public static void main(String[] args) throws IOException {
        var lines = new TreeMap<String, String>();
        for (int i = 1; i < args.length; i++) {
            new MessageTable(new GoTypes(Files.readAllBytes(Path.of(args[i]))), lines).addAll();
        }
        var text = new StringBuilder();
        lines.forEach((name, fields) -> text.append(name).append('\t').append(fields).append('\n'));
        Files.writeString(Path.of(args[0]), text);
    }

    private void addAll() {
        for (long struct : go.structs()) {
            if (API_TYPE.matcher(go.typeName(struct)).matches()
                    && go.fields(struct).stream().anyMatch(f -> PROTOBUF.matcher(f.tag()).find())) {
                add(struct);
            }
        }
    }

    /** Adds a message and those it refers to, and returns its name in the schemas. */
    private String add(long type) {
        String name = go.typeName(type).replace("k8s.io/", "io.k8s.").replace('/', '.');
        // Reserve the line first: JSONSchemaProps refers to itself.
        if (!OWN_CODE.matcher(name).matches() && lines.putIfAbsent(name, "") == null) {
            String scope = name.substring(0, name.lastIndexOf('.') + 1);
            lines.put(name, RAW.matcher(name).matches() ? "1?:raw" : fields(type, scope));
        }
        return name;
    }

    private String fields(long type, String scope) {
        if (isWrapped(type)) {
            return "1=:[]" + type(go.element(type), scope);
        }
        var fields = new ArrayList<String>();
        for (var field : go.fields(type)) {
            var protobuf = PROTOBUF.matcher(field.tag());
            if (protobuf.find()) {
                var json = JSON.matcher(field.tag());
                var words = List.of((json.find() ? json.group(1) : "").split(",", -1));
                String head = protobuf.group(1) + presence(field.type(), words) + words.getFirst();
                fields.add(head + ':' + type(field.type(), scope));
            }
        }
        return String.join(" ", fields);
    }

    private char presence(long type, List<String> jsonTag) {
        if (go.kind(type) == GoTypes.POINTER) {
            return '?';
        }
        if (jsonTag.contains("omitzero")) {
            return '~';
        }
        if (jsonTag.contains("omitempty") && go.kind(type) != GoTypes.STRUCT) {
            return '=';
        }
        return isWrapped(type) ? '?' : '!';
    }

    private boolean isWrapped(long type) {
        return go.kind(type) == GoTypes.SLICE && WRAPPED.matcher(go.typeName(type)).matches();
    }

    private String type(long type, String scope) {
        int kind = go.kind(type);
        if (kind == GoTypes.STRUCT || isWrapped(type)) {
            return add(type).replace(scope, "");
        }
        return switch (kind) {
            case GoTypes.POINTER -> type(go.element(type), scope);
            case GoTypes.MAP -> "{}" + type(go.element(type), scope);
            case GoTypes.SLICE ->
                    go.kind(go.element(type)) == GoTypes.BYTE
                            ? "bytes"
                            : "[]" + type(go.element(type), scope);
            default -> Objects.requireNonNull(SCALARS.get(kind), "kind " + kind + " in " + scope);
        };
    }
}

/** The structs of a Go program, as its run-time type information (internal/abi) describes them. */
final class GoTypes {
    static final int BYTE = 8;
    static final int MAP = 21;
    static final int POINTER = 22;
    static final int SLICE = 23;
    static final int STRUCT = 25;

    private static final int TYPE_BYTES = 48;
    private static final int SLICE_BYTES = 56;
    private static final int STRUCT_BYTES = 80;
    private static final int HAS_PACKAGE = 1;
    private static final int NAMED = 4;

    private final ByteBuffer program;
    private final Map<String, long[]> sections = new HashMap<>();
    private final long types;
    private final long[] links;

    record Field(String tag, long type) {}

    GoTypes(byte[] elf) {
        program = ByteBuffer.wrap(elf).order(ByteOrder.LITTLE_ENDIAN);
        long table = program.getLong(0x28);
        int count = program.getShort(0x3c);
        long names = program.getLong((int) table + 64 * program.getShort(0x3e) + 24);
        for (int i = 0; i < count; i++) {
            int header = (int) table + 64 * i;
            int end = (int) names + program.getInt(header);
            int start = end;
            while (elf[end] != 0) {
                end++;
            }
            sections.put(
                    new String(elf, start, end - start, StandardCharsets.UTF_8),
                    new long[] {
                        program.getLong(header + 16),
                        program.getLong(header + 24),
                        program.getLong(header + 32)
                    });
        }
        // A position-independent program has its types among the relocated data.
        types = sections.getOrDefault(".data.rel.ro", sections.get(".rodata"))[0];
        links =
                Objects.requireNonNull(
                        sections.getOrDefault(".data.rel.ro.typelink", sections.get(".typelink")),
                        "no typelink section: adapt GoTypes to this program's Go version");
    }

    /** The addresses of all struct types. */
    List<Long> structs() {
        Deque<Long> open = new ArrayDeque<>();
        for (long at = 0; at < links[2]; at += 4) {
            open.add(types + program.getInt((int) (links[1] + at)));
        }
        var seen = new HashSet<Long>();
        while (!open.isEmpty()) {
            long type = open.pop();
            if (seen.add(type)) {
                visit(type, open);
            }
        }
        return seen.stream().filter(type -> kind(type) == STRUCT).toList();
    }

    private int offset(long address) {
        for (long[] section : sections.values()) {
            if (section[0] != 0 && address >= section[0] && address < section[0] + section[2]) {
                return (int) (section[1] + address - section[0]);
            }
        }
        throw new IllegalStateException("address " + Long.toHexString(address));
    }

    private long word(long address) {
        return program.getLong(offset(address));
    }

    int kind(long type) {
        return program.get(offset(type) + 23) & 31;
    }

    private void visit(long type, Deque<Long> open) {
        switch (kind(type)) {
            case POINTER, SLICE, MAP -> open.push(element(type));
            case STRUCT -> fields(type).forEach(field -> open.push(field.type()));
            default -> {}
        }
    }

    /** The type that a pointer refers to, or that of the values of a slice or map. */
    long element(long type) {
        return word(type + TYPE_BYTES + (kind(type) == MAP ? 8 : 0));
    }

    List<Field> fields(long struct) {
        long list = word(struct + TYPE_BYTES + 8);
        long count = word(struct + TYPE_BYTES + 16);
        var fields = new ArrayList<Field>();
        for (int i = 0; i < count; i++) {
            fields.add(new Field(name(word(list + 24L * i)).getLast(), word(list + 24L * i + 8)));
        }
        return fields;
    }

    /** The name of a struct or slice, such as {@code k8s.io/api/core/v1.Pod}, or else empty. */
    String typeName(long type) {
        int flags = program.get(offset(type) + 20);
        if ((flags & HAS_PACKAGE) == 0 || (flags & NAMED) == 0) {
            return "";
        }
        String name = name(types + program.getInt(offset(type) + 40)).getFirst();
        int path =
                program.getInt(offset(type + (kind(type) == STRUCT ? STRUCT_BYTES : SLICE_BYTES)));
        return name(types + path).getFirst() + name.substring(name.lastIndexOf('.'));
    }

    /** A name and its tag. */
    private List<String> name(long address) {
        int at = offset(address);
        boolean tagged = (program.get(at) & 2) != 0;
        var texts = new ArrayList<String>();
        at++;
        for (int i = 0; i < (tagged ? 2 : 1); i++) {
            int length = 0;
            byte b;
            int shift = 0;
            do {
                b = program.get(at++);
                length |= (b & 0x7f) << shift;
                shift += 7;
            } while (b < 0);
            texts.add(new String(program.array(), at, length, StandardCharsets.UTF_8));
            at += length;
        }
        return tagged ? texts : Arrays.asList(texts.getFirst(), "");
    }
}
