package io.trireme.node.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.io.Durable;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The directory of the saved state. A file is a header and one object per line, as JSON in gzip,
 * whose checksum reveals damage. One thread writes; any may read and remove.
 */
final class StateFiles {
    static final String SUFFIX = ".json.gz";

    private static final Logger log = LoggerFactory.getLogger(StateFiles.class);
    private static final int VERSION = 1;
    private static final String BOOT_FILE = "boot";
    private static final String USE_FILE = "used";
    private static final FileAttribute<?> PRIVATE_DIRECTORY = mode("rwx------");
    private static final FileAttribute<?> PRIVATE_FILE = mode("rw-------");

    /** The limit of all files together, and of one file before compression. */
    private static final int BYTES_MAX = 64 << 20;

    private final Path directory;
    private final Set<Path> reported = ConcurrentHashMap.newKeySet();

    StateFiles(Path directory) {
        this.directory = directory;
    }

    boolean isEmpty() throws IOException {
        return list(name -> name.endsWith(SUFFIX)).isEmpty();
    }

    /** Whether a server has responded in this boot. */
    boolean hadContactIn(String boot) throws IOException {
        return holds(directory.resolve(BOOT_FILE), boot.getBytes(UTF_8));
    }

    void recordContactIn(String boot) throws IOException {
        replace(directory.resolve(BOOT_FILE), boot.getBytes(UTF_8));
    }

    /** The last time at which an agent ran. Empty if it is missing, as in 0.4.0, or damaged. */
    Optional<Instant> findLastUse() throws IOException {
        try {
            byte[] text = Files.readAllBytes(directory.resolve(USE_FILE));
            return Optional.of(Instant.parse(new String(text, UTF_8)));
        } catch (NoSuchFileException | DateTimeParseException _) {
            return Optional.empty();
        }
    }

    void recordUse(Instant now) throws IOException {
        replace(directory.resolve(USE_FILE), now.toString().getBytes(UTF_8));
    }

    /**
     * Writes a file if its content differs. A failure removes the file, since it is out of date.
     *
     * @return the size of the file
     */
    int write(StateKey key, Stream<? extends JsonNode> objects) throws IOException {
        try {
            byte[] content = encode(key, objects);
            replace(directory.resolve(key.fileName()), content);
            return content.length;
        } catch (ClosedByInterruptException e) {
            // The agent is stopping, perhaps for a reboot. The file is whole, and still needed.
            throw e;
        } catch (IOException e) {
            remove(key);
            throw e;
        }
    }

    private static byte[] encode(StateKey key, Stream<? extends JsonNode> objects)
            throws IOException {
        var header = JsonNodeFactory.instance.objectNode().put("version", VERSION);
        var lines = Stream.concat(Stream.of(header.put("id", key.id())), objects).iterator();
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            long size = 0;
            while (lines.hasNext()) {
                byte[] line = ObjectCodec.write(lines.next());
                size += line.length + 1;
                if (size > BYTES_MAX) {
                    throw new IOException("the " + key.resource() + " exceed 64 MiB");
                }
                gzip.write(line);
                gzip.write('\n');
            }
        }
        return compressed.toByteArray();
    }

    private void replace(Path file, byte[] content) throws IOException {
        if (holds(file, content)) {
            return;
        }
        long total = content.length;
        for (Path other : list(name -> !file.endsWith(name))) {
            total += other.toFile().length();
        }
        if (total > BYTES_MAX) {
            throw new IOException("the files in " + directory + " would exceed 64 MiB");
        }
        if (Files.notExists(directory)) {
            Durable.createDirectories(directory, PRIVATE_DIRECTORY);
        }
        Durable.write(file, content, PRIVATE_FILE);
    }

    private static boolean holds(Path file, byte[] content) throws IOException {
        try {
            return Files.size(file) == content.length
                    && Arrays.equals(Files.readAllBytes(file), content);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Empty if the file is missing or damaged. Damage is logged once. */
    Optional<List<ObjectNode>> read(StateKey key) {
        return read(directory.resolve(key.fileName()));
    }

    /** The objects of all intact files of a resource. */
    List<ObjectNode> readAll(String resource) throws IOException {
        return list(name -> name.startsWith(resource + "-") && name.endsWith(SUFFIX)).stream()
                .flatMap(file -> read(file).orElse(List.of()).stream())
                .toList();
    }

    private Optional<List<ObjectNode>> read(Path file) {
        try (var raw = Files.newInputStream(file);
                var gzip = new GZIPInputStream(raw)) {
            return Optional.of(decode(gzip.readNBytes(BYTES_MAX + 1)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | MalformedObjectException e) {
            if (reported.add(file)) {
                log.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("reason", e.toString())
                        .log("ignoring a damaged file of the saved state");
            }
            return Optional.empty();
        }
    }

    private static List<ObjectNode> decode(byte[] text) throws IOException {
        if (text.length == 0 || text.length > BYTES_MAX || text[text.length - 1] != '\n') {
            throw new IOException("it is incomplete or too large");
        }
        var lines = new ArrayList<ObjectNode>();
        for (int start = 0, end = 0; end < text.length; end++) {
            if (text[end] == '\n') {
                byte[] line = Arrays.copyOfRange(text, start, end);
                if (!(ObjectCodec.read(line, JsonNode.class) instanceof ObjectNode object)) {
                    throw new IOException("a line is not a JSON object");
                }
                lines.add(object);
                start = end + 1;
            }
        }
        int version = lines.removeFirst().path("version").asInt(0);
        if (version != VERSION) {
            throw new IOException("it has version " + version + ", not " + VERSION);
        }
        return lines;
    }

    void remove(StateKey key) throws IOException {
        if (Files.deleteIfExists(directory.resolve(key.fileName()))) {
            Durable.sync(directory);
        }
    }

    /** Removes the files of some resources, finished or not, except for the given keys. */
    void retain(Predicate<String> resources, Set<StateKey> kept) throws IOException {
        var names = Set.copyOf(kept.stream().map(StateKey::fileName).toList());
        List<Path> unused =
                list(name ->
                        name.contains("-")
                                && resources.test(name.substring(0, name.indexOf('-')))
                                && !names.contains(name));
        for (Path file : unused) {
            Files.deleteIfExists(file);
        }
        if (!unused.isEmpty()) {
            Durable.sync(directory);
        }
    }

    private List<Path> list(Predicate<String> names) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> names.test(file.getFileName().toString()))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }
}
